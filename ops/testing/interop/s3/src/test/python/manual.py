"""Runs the examples of the page "Python and DuckDB", and compares what they print with the page."""

import contextlib
import functools
import io
import os
import re
import sys
from pathlib import Path

import duckdb

from common import expect

DOCS = Path(__file__).parents[6] / "docs"
PAGE = (DOCS / "python.md").read_text()


def blocks(language, page=PAGE):
    return re.findall(f"```{language}\n(.*?)```", page, re.DOTALL)


def connect():
    """Connects as the page does, and returns its variables and readers. DuckDB gets the installed httpfs."""
    config = {
        "autoinstall_known_extensions": False,
        "allow_unsigned_extensions": True,
        "extension_directory": f"{sys.prefix}/duckdb/extensions",
    }
    duckdb.connect = functools.partial(duckdb.connect, config=config)
    variables = {}
    exec(blocks("python")[0], variables)
    exec(next(each for each in blocks("python") if each.startswith("def with_")), variables)
    return variables


def succeed():
    """Exits at once, because pyarrow's threads sometimes abort the interpreter's shutdown."""
    sys.stdout.flush()
    os._exit(0)


if __name__ == "__main__":
    if "AWS_CA_BUNDLE" in os.environ:
        os.environ["SSL_CERT_FILE"] = os.environ["AWS_CA_BUNDLE"]
    page = connect()
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        for each in blocks("python")[1:]:
            exec(each, page)
    expect(printed.getvalue(), "".join(blocks("text")))

    # The append mode of s3fs would drop the record of the other writer.
    page["s3"].put_object(Bucket="shop", Key="shared", Body=b"one\n")
    try:
        with page["files"].open("shop/shared", "ab") as file:
            page["s3"].put_object(Bucket="shop", Key="shared", Body=b"two\n", WriteOffsetBytes=4)
            file.write(b"three\n")
        raise AssertionError("s3fs has replaced the log")
    except OSError as error:
        expect(error.__cause__.response["Error"]["Code"], "OperationAborted")
    expect(page["files"].cat("shop/shared"), b"one\ntwo\n")
    succeed()
