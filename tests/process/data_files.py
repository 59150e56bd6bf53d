"""Searches a data directory for a secret, both without the disk key and with it."""
import ctypes
import ctypes.util
import functools
import hashlib
import os

# An encrypted value: node/platform/identity/disk_key.h.
HEADER, NONCE, TAG = 8, 24, 16
# The search with the key reads this many bytes of each value.
SEARCHED = 8192


def contents(directory):
    """The bytes of every file below the directory, by relative path."""
    found = {}
    for folder, _, names in os.walk(directory):
        for name in names:
            path = os.path.join(folder, name)
            if not os.path.isfile(path):  # A socket.
                continue
            try:
                with open(path, "rb") as file:
                    found[os.path.relpath(path, directory)] = file.read()
            except FileNotFoundError:  # RocksDB has merged it.
                pass
    return found


def clear_files_with(directory, *secrets):
    """The files that contain one of the secrets unencrypted."""
    return sorted(path for path, data in contents(directory).items() if any(one in data for one in secrets))


@functools.cache
def sodium():
    library = ctypes.CDLL(ctypes.util.find_library("sodium"))
    assert library.sodium_init() >= 0
    return library


class DiskKey:
    """Decrypts without authenticating, so it also reads deleted rows in the files of RocksDB."""

    def __init__(self, path):
        with open(path, encoding="ascii") as file:
            master = bytes.fromhex(file.read())
        self.key, key_id = (hashlib.blake2b(use, key=master, digest_size=32).digest() for use in (b"encryption", b"id"))
        self.header = b"\x02" + key_id[1:HEADER]

    def decrypt(self, value):
        nonce, box = value[HEADER:HEADER + NONCE].ljust(NONCE), value[HEADER + NONCE:]
        out = ctypes.create_string_buffer(len(box))
        sodium().crypto_stream_xchacha20_xor_ic(out, box, ctypes.c_uint64(len(box)), nonce, ctypes.c_uint64(1),
                                                self.key)
        return out.raw

    def values(self, data):
        """The decrypted values in the data, each followed by meaningless bytes."""
        return (self.decrypt(self.header + rest[:SEARCHED]) for rest in data.split(self.header)[1:])


def decrypted_file(directory, name):
    """The content of a file that is encrypted with the directory's own disk key."""
    with open(os.path.join(directory, name), "rb") as file:
        return DiskKey(os.path.join(directory, "disk.key")).decrypt(file.read())[:-TAG]


def without_block_headers(path, data):
    """RocksDB splits the rows in a write-ahead log into blocks of 32 KiB, each with a header of 7 bytes."""
    if not path.endswith(".log"):
        return data
    return b"".join(data[start + 7:start + 32768] for start in range(0, len(data), 32768))


def readable_files_with(directory, secret):
    """The files from which the holder of the directory's own disk key can read the secret."""
    key = DiskKey(os.path.join(directory, "disk.key"))
    return sorted(path for path, data in contents(directory).items()
                  if secret in data or any(secret in value for value in key.values(without_block_headers(path, data))))
