"""From a folder of three CSV files to each client's accuracy. Usage: test_client_tables.py BUILD"""
import random
import unittest

from journey import Journey


class ClientTables(Journey):
    def test_from_a_folder_to_the_bars(self):
        folder, draw = self.home / "clinics", random.Random(1)
        folder.mkdir()
        for name, size, shift in ("east", 400, 0), ("north", 250, 0.5), ("west", 100, 4):
            points = [(draw.gauss(0, 1), draw.gauss(0, 1)) for _ in range(size)]
            rows = (f"{age:.2f},{dose:.2f},{'ill' if age + shift > dose else 'well'}\n" for age, dose in points)
            (folder / f"{name}.csv").write_text("age,dose,label\n" + "".join(rows))
        (folder / "zoo.csv").write_text("age,dose,weight,label\n" + "1,2,3,ill\n2,1,3,well\n" * 20)
        self.start()
        self.click(".*", "QLineEdit")
        self.send("type", "csv")
        self.find("Drop a CSV file.*")
        self.choose("f", "Open folder…")
        self.choose_file("Open a folder", folder)
        self.find(".*zoo.csv.*same columns.*", "tableSheet")
        self.screenshot("sheet-stray")
        self.click("4 of 4 are used", "tableSheet")
        self.click("zoo.csv", "QMenu")
        self.find(".*3 clients.*", "tableSheet")
        self.screenshot("sheet-clients")
        self.click("Run", "tableSheet")
        self.find("Finished.*", "TopBar")
        self.click("Clients", "TabBar")
        self.find("Worst: west, .* test samples.*", "ClientBars")
        for split, bars in ("IID", r"Worst: Client \d, about .*"), ("Non-IID", "Worst: west, .*"):
            self.click(split, "FrontPage")
            self.click("Run", "TopBar")
            self.find(bars, "ClientBars")
        self.click("Add baselines", "ClientPanel")
        self.find("Worst: west, .*; alone .*; pooled .*", "ClientBars")


if __name__ == "__main__":
    unittest.main()
