package io.oncefs.protocol;

import static io.oncefs.protocol.CallContext.Role.ADMIN;

import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.protocol.tier.Tier;

/** A change to the cluster's tiers. */
public sealed interface TierChange extends MasterRequest.Change {

  /**
   * Defines or changes a tier, once every live chunkserver has shown that it can use the bucket.
   */
  @SentBy(ADMIN)
  record SetTier(RequestId request, Tier tier) implements TierChange {}

  /**
   * Removes a tier that holds no chunk, and that no policy names.
   *
   * @param abandon whether objects that wait to be deleted may be left in the bucket
   */
  @SentBy(ADMIN)
  record RemoveTier(RequestId request, String name, boolean abandon) implements TierChange {}

  /**
   * Declares that restored masters replace the cluster that they were restored from. Only then do
   * they change anything in a bucket.
   *
   * @param discardLost whether to delete the chunks that only the lost masters knew of, which may
   *     hold acknowledged appends
   * @param acceptUnencrypted whether to use their unencrypted objects of chunks whose policy has a
   *     key
   */
  @SentBy(ADMIN)
  record ConfirmRestore(RequestId request, boolean discardLost, boolean acceptUnencrypted)
      implements TierChange {}

  /**
   * Changes which versions of a key the cluster uses.
   *
   * @param check for {@link Action#ACTIVATE}, a random data key that the version has wrapped. Only
   *     a chunkserver with the same secret can unwrap it.
   */
  @SentBy(ADMIN)
  record ChangeKey(RequestId request, Action action, KeyVersion key, String check)
      implements TierChange {

    /** The kinds of change. */
    public enum Action {
      /**
       * Makes the version encrypt new images, once every live chunkserver has shown that it can.
       */
      ACTIVATE,
      /** Has the images of all lower versions written again. */
      RETIRE,
      /** Removes all lower versions, unless an image uses one. Their secrets may then be erased. */
      FORGET,
      /** Records that the secrets of all versions are about to be erased. */
      DESTROY
    }
  }
}
