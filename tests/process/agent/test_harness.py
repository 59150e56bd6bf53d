"""What the tests rely on when several of them run at once."""
import os
import subprocess
import sys
import unittest

from harness import free_port, reserved


class Ports(unittest.TestCase):
    def test_a_port_stays_that_of_one_test_while_nobody_listens_on_it(self):
        port = free_port()
        self.assertFalse(reserved(port))
        other = subprocess.run([sys.executable, "-c", f"import harness; print(harness.reserved({port}))"],
                               cwd=os.path.dirname(os.path.abspath(__file__)), stdout=subprocess.PIPE, text=True,
                               check=True)
        self.assertEqual(other.stdout, "False\n")


if __name__ == "__main__":
    unittest.main()
