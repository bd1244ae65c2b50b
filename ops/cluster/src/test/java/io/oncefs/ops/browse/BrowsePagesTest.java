package io.oncefs.ops.browse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.ops.http.HttpResponse;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.pages.AdminPages;
import io.oncefs.ops.http.pages.SampleMaster;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BrowsePagesTest {
  private final SampleMaster master = new SampleMaster();

  @Test
  void theRouteTableListsExactlyThePagesOfAMaster() {
    assertEquals(
        Stream.of(Route.values())
            .filter(route -> Set.of(Route.Kind.PAGE, Route.Kind.MASTER_PAGE).contains(route.kind()))
            .map(Route::path)
            .sorted()
            .toList(),
        Stream.concat(
                AdminPages.of(master).keySet().stream(), BrowsePages.of(master).keySet().stream())
            .sorted()
            .toList());
  }

  @Test
  void everyPageAnswers() {
    BrowsePages.of(master)
        .forEach((path, page) -> {
          HttpResponse answer = page.get(Map.of());
          assertTrue(answer.status() == 200 || answer.status() == 503, path);
          assertTrue(answer.body().length() > 0, path);
        });
  }

  @Test
  void consumersThatWereNotMeasuredAreNotReportedAsNone() throws Exception {
    HttpResponse answer = BrowsePages.of(master).get(Route.CONSUMERS.path()).get(Map.of());
    assertEquals("MEASURING", new ObjectMapper().readTree(answer.body()).path("state").asText());
  }
}
