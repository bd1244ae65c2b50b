package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.ops.gateway.store.Xml;

/** Refuses what S3Proxy would silently drop or reorder in the XML document of a request. */
final class Documents {
  private Documents() {}

  static void check(Operation operation, Xml root) throws S3Error {
    if (operation == Operation.CreateBucket) {
      for (Xml each : root.children()) {
        if (!each.name().equals("LocationConstraint")) {
          throw Operation.notImplemented(each.name() + " in the configuration of a bucket");
        }
      }
    } else if (operation == Operation.CompleteMultipartUpload) {
      long previous = -1;
      for (Xml each : root.all("Part")) {
        long number = each.number("PartNumber");
        if (number <= previous) {
          throw new S3Error(Code.InvalidPartOrder, "The part numbers must be in ascending order.");
        }
        previous = number;
      }
    }
  }
}
