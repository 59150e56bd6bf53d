"""The manual's route table and the web page's types match the agent's OpenAPI document."""
import pathlib
import sys
import unittest

from harness import main

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "scripts/api"))
from api_files import generate  # noqa: E402


class ApiFiles(unittest.TestCase):
    def test_they_are_current(self):
        stale = [str(path) for path, text in generate().items() if path.read_text(encoding="utf-8") != text]
        self.assertEqual(stale, [], "run ./dev api")


if __name__ == "__main__":
    main()
