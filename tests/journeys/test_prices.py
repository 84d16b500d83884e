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
        self.assertEqual(self.find(path="tableSheet.*QComboBox")["currentIndex"], 3)
        self.screenshot("sheet-prices")
        self.click("Run", "tableSheet")
        self.find(r"Finished.*", "TopBar")
        for tab in "Results", "Predictions":
            self.click(tab, "TabBar")
            self.assertEqual(self.widgets(".*[Aa]ccura.*"), [])
        self.find(r"Test RMSE: (1[6-9]|2[0-4]),\d+")

    def test_a_time_series_is_tested_on_its_latest_rows(self):
        draw, file, walks = random.Random(1), self.home / "shares.csv", [[0.0] * 5]
        for _ in range(800):
            walks.append([value + draw.gauss(0, 1) for value in walks[-1]])
        file.write_text("oil,gold,wheat,steel,price\n" + "".join(",".join(f"{value:.2f}" for value in row) + "\n" for row in walks))
        self.start()
        self.xdotool("key", "ctrl+o")
        self.choose_file("Open.*", file)
        self.find(".*looks like a time series.*", "tableSheet")
        self.screenshot("sheet-series")
        self.click("Latest rows", "tableSheet")
        self.click("Run", "tableSheet")
        self.find(r"Finished.*", "TopBar")
        self.screenshot("series-result")
        data = self.replay(self.until(self.recordings, "the recording")[0])["data"]
        self.assertRegex(" ".join(data["notes"]), "last rows")
        self.assertEqual(data.get("warnings", []), [])


if __name__ == "__main__":
    unittest.main()
