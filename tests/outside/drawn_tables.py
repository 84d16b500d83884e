"""Tables whose label is pure noise, with the kinds of structure that leak, and tables that can be learnt."""
import datetime

import numpy

SUBJECT_NAMES = "patient_id", "subject", "code", "Tag", "plant", "SampleID", "rat"
COUNTER_NAMES = "record", "seq", "entry", "ticket", "n"


class Table:
    def __init__(self, columns, label, is_number):
        self.columns, self.label, self.is_number = columns, label, is_number
        self.traits = []

    def __len__(self):
        return len(self.label)

    def take(self, rows, trait):
        self.columns = {name: numpy.asarray(cells)[rows] for name, cells in self.columns.items()}
        self.label = self.label[rows]
        self.traits.append(trait)

    def insert(self, draw, name, cells):
        items = list(self.columns.items())
        items.insert(draw.choice([0, 0, len(items)]), (name, cells))
        self.columns = dict(items)
        self.traits.append(name)

    def text(self):
        columns = {**self.columns, "label": self.label}
        return "\n".join([",".join(columns), *(",".join(map(str, row)) for row in zip(*columns.values(), strict=True))]) + "\n"


def table_of(features, score, draw):
    is_number = draw.random() < 0.4
    label = score.round(3) if is_number else numpy.where(score > numpy.median(score), "yes", "no")
    return Table({f"m{i}": column for i, column in enumerate(features.round(3).T)}, label, is_number)


def days(count):
    return [datetime.date(2015, 1, 1) + datetime.timedelta(int(day)) for day in count]


def subjects(draw):
    count, width = draw.integers(150, 400), draw.integers(4, 16)
    owner = numpy.repeat(numpy.arange(count), draw.integers(2, draw.integers(4, 16), count))
    features = draw.normal(size=(count, width))[owner] + draw.normal(0, draw.uniform(0.05, 0.8), (len(owner), width))
    table = table_of(numpy.c_[features, draw.normal(size=(len(owner), draw.integers(0, 4)))], draw.normal(size=count)[owner], draw)
    table.insert(draw, draw.choice(SUBJECT_NAMES), [f"S{i:04}" for i in owner] if draw.random() < 0.5 else 100 + 3 * owner)
    if draw.random() < 0.3:
        table.insert(draw, "visited", days(draw.integers(0, 900, len(owner))))
    return table


def walks(draw):
    """Random walks that return to their mean, so that the latest rows have both classes."""
    values = draw.normal(size=(draw.integers(3000, 5000), draw.integers(6, 12)))
    for row in range(1, len(values)):
        values[row] += 0.98 * values[row - 1]
    table = table_of(values[:, 1:], values[:, 0], draw)
    table.traits.append("walks")
    if draw.random() < 0.6:
        table.insert(draw, "day", days(range(len(table))))
    return table


def noise_table(seed):
    draw = numpy.random.default_rng(seed)
    kind = seed % 4
    if kind == 3:
        table = table_of(draw.normal(size=(900, draw.integers(4, 12))), draw.normal(size=900), draw)
    else:
        table = walks(draw) if kind == 2 else subjects(draw)
    if kind != 2 and draw.random() < 0.5:
        table.take(table.label.argsort(kind="stable"), "sorted")
    has_counter = draw.random() < 0.6
    if has_counter:
        table.insert(draw, draw.choice(COUNTER_NAMES), 500 + draw.integers(1, draw.choice([2, 6, 400]), len(table)).cumsum())
    if draw.random() < (0.8 if kind == 3 else 0.4):
        table.take(numpy.repeat(numpy.arange(len(table)), draw.integers(1, 5, len(table))), "copies")
    if (kind != 2 or has_counter or "day" in table.columns) and draw.random() < 0.5:
        table.take(draw.permutation(len(table)), "shuffled")
    return table


def learnable_table(seed):
    draw = numpy.random.default_rng(seed)
    rows, width = draw.integers(300, 2500), draw.integers(2, 10)
    features = draw.normal(size=(rows, width))
    if seed % 3 == 0:
        features = draw.normal(size=(rows, 1)) + draw.uniform(0.1, 0.5) * features
    if seed % 5 == 0:
        features = features.round()
    score = features @ draw.uniform(0.5, 1.5, width)
    city, age = draw.integers(0, draw.choice([4, 15, 60]), rows), draw.integers(18, 90, rows)
    score = score / score.std() + 0.5 * draw.normal(size=60)[city] + (age - 50) / 60 + draw.normal(0, 0.1, rows)
    table = table_of(features, score, draw)
    table.insert(draw, "city", [f"c{i}" for i in city])
    table.insert(draw, "age", age)
    if draw.random() < 0.3:
        table.insert(draw, "customer_id", draw.integers(0, rows // 5, rows))
    if draw.random() < 0.3:
        table.insert(draw, "joined", days(draw.integers(0, 900, rows)))
    keys = [None, [table.label], [features[:, 0]], [features[:, 0], table.label], [age], [age, city]][seed % 6]
    if keys:
        table.take(numpy.lexsort(keys), "sorted")
    return table
