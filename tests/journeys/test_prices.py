"""From a table of prices to its predictions, without a word about accuracy. Usage: test_prices.py BUILD"""
import random
import re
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
        self.send("key", "ctrl+o")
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
        self.send("key", "ctrl+o")
        self.choose_file("Open.*", file)
        self.find(".*last rows, because .*time series.*", "tableSheet")
        self.screenshot("sheet-series")
        self.click("Run", "tableSheet")
        self.find(r"Finished.*", "TopBar")
        self.screenshot("series-result")
        data = self.replay(self.until(self.recordings, "the recording")[0])["data"]
        self.assertRegex(" ".join(data["notes"]), "last rows")
        self.assertEqual(data.get("warnings", []), [])

    def open_table(self, name, header, rows):
        file = self.home / name
        file.write_text(header + "\n" + "".join(",".join(map(str, row)) + "\n" for row in rows))
        self.start()
        self.send("key", "ctrl+o")
        self.choose_file("Open.*", file)

    def pick(self, place, key):
        """Opens one of the sheet's lists, counted from the top."""
        lists = sorted(self.widgets(path="tableSheet.*QComboBox$"), key=lambda each: each["box"][1])
        self.click_on(lists[place])
        self.find(path="QComboBoxListView")
        self.send("key", key, "Return")

    def run_from_sheet(self):
        self.click("Run", "tableSheet")
        self.find(r"Finished.*", "TopBar")
        return self.replay(self.until(self.recordings, "the recording")[0])

    def test_every_choice_of_the_test_set_can_be_undone(self):
        draw, rows = random.Random(2), []
        for patient in range(60):
            own, label = [draw.gauss(0, 1) for _ in range(4)], draw.choice(("ill", "well"))
            rows += 2 * [[f"P{patient}", *(round(x + draw.gauss(0, 0.2), 2) for x in own), visit % 5, label] for visit in range(5)]
        self.open_table("visits.csv", "patient,a,b,c,d,ward,label", rows)
        self.find(".*whole groups by patient, because.*", "tableSheet")
        self.screenshot("sheet-groups")
        self.click("Random rows", "tableSheet")
        self.find("The test set has random rows.", "tableSheet")
        self.find(".*because patient alone predicts the label.*", "tableSheet")
        self.click("Keep copies together", "tableSheet")
        self.screenshot("sheet-leak")
        self.click("Whole groups", "tableSheet")
        self.pick(-1, "w")
        self.find("The test set has whole groups by ward.", "tableSheet")
        self.expected_problems = [re.compile("Possible label leakage.*")]
        data = self.run_from_sheet()["data"]
        self.assertEqual((data["test_set"], data["test_column"], data.get("copies_together")), ("groups", 6, None))
        self.find(".*possible leak.*", "TopBar")
        self.click("Results", "TabBar")
        self.find("The score may be too high, because patient alone.*")
        self.screenshot("leak-result")

    def test_the_sheet_asks_for_a_doubtful_label(self):
        draw = random.Random(3)
        mixes = [[round(draw.gauss(0, 1), 2) for _ in range(3)] for _ in range(500)]
        self.open_table("concrete.csv", "sand,water,days,ash,strength",
                        [[a, b, draw.choice((3, 7, 28)), c, round(35 + 8 * a - 5 * b, 2)] for a, b, c in mixes])
        self.find("“days” looks like the label.*They do predict “strength”.*", "tableSheet")
        self.screenshot("sheet-doubt")
        self.assertFalse(self.widgets("Run", "tableSheet")[0]["enabled"])
        self.pick(0, "End")
        self.assertEqual(self.run_from_sheet()["data"]["label"], "strength")

    def test_a_rare_class_is_judged_by_its_auc(self):
        draw = random.Random(4)
        labels = [int(draw.random() < 0.03) for _ in range(3000)]
        rows = [[*(round(draw.gauss(0.8 * label, 1), 2) for _ in range(3)), label] for label in labels]
        self.open_table("fraud.csv", "a,b,c,label", rows)
        self.assertGreater(self.run_from_sheet()["auc"], 0.65)
        self.find(r"Finished.*test AUC 0\.\d+.*", "TopBar")
        self.screenshot("rare-result")


if __name__ == "__main__":
    unittest.main()
