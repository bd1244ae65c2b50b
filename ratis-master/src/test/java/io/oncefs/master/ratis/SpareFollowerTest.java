package io.oncefs.master.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class SpareFollowerTest {
  private int rests;
  private SpareFollower.Rest meanwhile = () -> {};
  private final SpareFollower spare =
      new SpareFollower(
          () -> {
            rests++;
            meanwhile.take();
          });

  @Test
  void oneThatHasAllThatIsCommittedMayBeNeededAndNeverRests() throws InterruptedException {
    spare.restIfSpare(7, 7);
    spare.restIfSpare(7, 8);
    assertEquals(0, rests);
  }

  @Test
  void whileOneRestsNoOtherDoes() throws InterruptedException {
    meanwhile = () -> spare.restIfSpare(8, 7);
    spare.restIfSpare(8, 5);
    assertEquals(1, rests);
    spare.restIfSpare(9, 8);
    assertEquals(2, rests);
  }

  @Test
  void oneWhoseSenderEndsMakesRoomForAnother() throws InterruptedException {
    meanwhile =
        () -> {
          throw new InterruptedException();
        };
    assertThrows(InterruptedException.class, () -> spare.restIfSpare(8, 5));
    meanwhile = () -> {};
    spare.restIfSpare(8, 7);
    assertEquals(2, rests);
  }
}
