"""The append mode of s3fs would replace a log. In a locked bucket it fails, and another producer goes on."""

import s3fs

from common import client, expect

s3 = client()
files = s3fs.S3FileSystem(use_listings_cache=False)

# s3fs uploads a small file again, and copies a large one into a multipart upload.
for key, head in {"small": b"one\n", "large": b"one\n" * (2 << 20)}.items():
    s3.put_object(Bucket="locked", Key=key, Body=head)
    try:
        with files.open(f"locked/{key}", "ab") as file:
            file.write(b"refused\n")
        raise AssertionError(f"s3fs has replaced {key}")
    except PermissionError as error:
        expect(error.__cause__.response["ResponseMetadata"]["HTTPStatusCode"], 403)
        assert "/locked is locked (minimum age 1 year)" in str(error), error
    try:
        with files.open(f"locked/{key}", "ab") as file:
            s3.put_object(Bucket="locked", Key=key, Body=b"two\n", WriteOffsetBytes=len(head))
            file.write(b"refused\n")
        raise AssertionError(f"s3fs has replaced the log {key}")
    except OSError as error:
        # The small file is refused as a log that is being written, before the lock is asked.
        expect(error.__cause__.response["ResponseMetadata"]["HTTPStatusCode"], 409 if key == "small" else 403)
    s3.put_object(Bucket="locked", Key=key, Body=b"three\n", WriteOffsetBytes=len(head) + 4)
    expect(files.cat(f"locked/{key}"), head + b"two\nthree\n")
