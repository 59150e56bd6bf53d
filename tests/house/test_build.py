"""What makes the build slow, as counts: the number of units, and the code that several units compile.

`./dev bench build` measures the time itself.
"""
import collections
import os
import subprocess
import tempfile
import unittest

BUILD = os.environ["SHOAL_BINARY_DIR"]
UNITS_MAX = 70
REPEATED_BYTES_MAX = 3_000_000


def output(*command, cwd=BUILD):
    return subprocess.run(command, cwd=cwd, check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()


def objects_of_program():
    return [path for path in output("ninja", "-t", "inputs", "cli/shoal") if path.endswith(".o")]


def repeated_bytes(objects, cwd=BUILD):
    """Returns, for each weak function, the size of all its copies but the largest."""
    sizes = collections.defaultdict(list)
    for path in objects:
        rows = (line.split() for line in output("nm", "--defined-only", "--print-size", path, cwd=cwd))
        # The variants of a constructor or a destructor are several names of the same code.
        names = sorted(row[3] + " " + row[1] for row in rows if len(row) == 4 and row[2] == "W")
        demangled = subprocess.run(["c++filt"], input="\n".join(names), check=True, stdout=subprocess.PIPE, text=True)
        for line in set(demangled.stdout.splitlines()):
            name, _, size = line.rpartition(" ")
            sizes[name].append(int(size, 16))
    return collections.Counter({name: sum(copies) - max(copies) for name, copies in sizes.items()})


class Build(unittest.TestCase):
    def test_the_program_has_few_units(self):
        objects = objects_of_program()
        self.assertTrue(any("shoal_host" in path for path in objects), objects)
        self.assertLessEqual(len(objects), UNITS_MAX, "join small folders with UNITS (cmake/units.cmake)")

    def test_little_code_is_compiled_more_than_once(self):
        repeated = repeated_bytes(objects_of_program())
        print(f"{repeated.total()} bytes are repeated")
        largest = "\n".join(f"{size} {name[:200]}" for name, size in repeated.most_common(10))
        self.assertLessEqual(repeated.total(), REPEATED_BYTES_MAX, f"compile these in one source:\n{largest}")

    def test_a_template_is_repeated_unless_it_is_declared_extern(self):
        template = "template <class T> T twice(T a) { return a + a; }\n"
        with tempfile.TemporaryDirectory() as folder:
            for name, declaration in (("a", ""), ("b", ""), ("c", "extern template int twice(int);")):
                with open(os.path.join(folder, name + ".cpp"), "w", encoding="utf-8") as source:
                    source.write(f"{template}{declaration}\nint {name}() {{ return twice(1); }}\n")
            output(os.environ["SHOAL_CXX"], "-c", "a.cpp", "b.cpp", "c.cpp", cwd=folder)
            self.assertGreater(repeated_bytes(["a.o", "b.o"], folder).total(), 0)
            self.assertEqual(repeated_bytes(["a.o", "c.o"], folder).total(), 0)


if __name__ == "__main__":
    unittest.main()
