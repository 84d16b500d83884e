"""From a table of prices to its predictions, without a word about accuracy. Usage: test_prices.py BUILD"""
import random
import unittest

from journey import Journey


class Prices(Journey):
    def test_a_table_of_prices_is_a_regression(self):
        draw, file = random.Random(1), self.home / "flats.csv"
        flats = [(draw.randint(1, 5), draw.uniform(30, 120), draw.choice(("north", "centre"))) for _ in range(600)]
        file.write_text("rooms,area,district,price\n" + "".join(
            f"{rooms},{area:.1f},{district},{3000 * area + 9000 * (rooms + len(district)) + draw.gauss(0, 20000):.0f}\n"
            for rooms, area, district in flats))
        self.start()
        self.xdotool("key", "ctrl+o")
        self.choose_file("Open.*", file)
        self.find(".*a number means regression.*", "QDialog")
        self.click("Run", "QDialog")
        self.find(r"Finished.*", "TopBar")
        for tab in "Results", "Predictions":
            self.click(tab, "TabBar")
            self.assertEqual(self.widgets(".*[Aa]ccura.*"), [])
        self.find(r"Test RMSE: (1[6-9]|2[0-4]),\d+")


if __name__ == "__main__":
    unittest.main()
