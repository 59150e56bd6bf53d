"""The tree has one of each, and the rule finds a planted second one."""
import os
import tempfile
import unittest

from uniqueness import implemented_once


def complaints(path, text):
    with tempfile.TemporaryDirectory() as root:
        os.makedirs(os.path.join(root, os.path.dirname(path)))
        with open(os.path.join(root, path), "w", encoding="utf-8") as out:
            out.write(text + "\n")
        return list(implemented_once(root))


class Uniqueness(unittest.TestCase):
    def test_the_tree_keeps_the_rule(self):
        self.assertEqual([], list(implemented_once(os.environ["SHOAL_SOURCE_DIR"])))

    def test_a_second_implementation_is_found(self):
        for home, lines in (
                ("node/os/process.cpp", ("pid = ::fork();", "posix_spawnp(&pid);", "::execvp(a, b);", "execl(a);",
                                         '::popen("ls", "r");', "std::system(line);")),
                ("node/os/descriptor.h", ("class Descriptor {", "class FileDescriptor {")),
                ("node/base/ascii.h", ("std::string lower(std::string text) {", "c = std::toupper(c);",
                                       "[[nodiscard]] inline std::vector<std::string> split(Text text) {"))):
            for line in lines:
                with self.subTest(line):
                    self.assertEqual(1, len(complaints("cli/text/a.cpp", line)))
                    self.assertEqual(1, len(complaints("node/platform/sys/a.h", line)))
                    self.assertEqual([], complaints(home, line))

    def test_other_uses_of_the_words_are_allowed(self):
        for line in ("// ::fork() is not called", 'say("fork() failed");', "random.fork();", "Random fork() {",
                     "struct Descriptor {", "void join(Pipe& a, Pipe& b) {", "    return lower(text);"):
            self.assertEqual([], complaints("node/host/a.cpp", line), line)
        self.assertEqual([], complaints("node/containerd/helpers/init.cpp", "::fork();"))


if __name__ == "__main__":
    unittest.main()
