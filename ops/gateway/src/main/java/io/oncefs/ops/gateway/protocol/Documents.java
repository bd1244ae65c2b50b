package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.xml.XmlMapper;

/** Refuses what S3Proxy would silently drop or reorder in the XML document of a request. */
final class Documents {
  private static final XmlMapper XML = new XmlMapper();

  private Documents() {}

  static void check(Operation operation, byte[] document) throws S3Error {
    if (document.length == 0 || operation == Operation.DeleteObjects) {
      return;
    }
    JsonNode root;
    try {
      root = XML.readTree(document);
    } catch (JacksonException malformed) {
      throw new S3Error(Code.MalformedXML, "The XML document is not well-formed.");
    }
    if (operation == Operation.CreateBucket) {
      for (String name : root.propertyNames()) {
        if (!name.equals("LocationConstraint")) {
          throw Operation.notImplemented(name + " in the configuration of a bucket");
        }
      }
      return;
    }
    JsonNode parts = root.path("Part");
    for (int i = 1; parts.isArray() && i < parts.size(); i++) {
      if (number(parts.path(i)) <= number(parts.path(i - 1))) {
        throw new S3Error(Code.InvalidPartOrder, "The part numbers must be in ascending order.");
      }
    }
  }

  private static int number(JsonNode part) {
    return part.path("PartNumber").asInt(0);
  }
}
