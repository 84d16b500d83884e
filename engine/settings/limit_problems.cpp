#include "engine/base/plain_number.h"
#include "engine/settings/described.h"

namespace rondo {

namespace {

class LimitChecker final : public SpecVisitor {
  public:
    Problems problems;

    void text(const Field&, std::string&) override {}
    void boolean(const Field&, bool&) override {}
    void choice(const Field&, std::size_t&, std::span<const std::string_view>) override {}
    void integer(const Field& field, std::int64_t& value, const IntegerLimits& limits) override {
        if (!allows(limits, value)) refuse(field, std::to_string(value), wordsFor(limits));
    }
    void real(const Field& field, double& value, const RealLimits& limits) override {
        if (!allows(limits, value)) refuse(field, plainNumber(value), wordsFor(limits));
    }
    void optionalInteger(const Field& field, std::optional<std::int64_t>& value,
                         const IntegerLimits& limits) override {
        if (value) integer(field, *value, limits);
    }
    void optionalReal(const Field& field, std::optional<double>& value, const RealLimits& limits) override {
        if (value) real(field, *value, limits);
    }
    void integers(const Field& field, std::vector<std::int64_t>& values, const IntegerLimits& each,
                  std::size_t most) override {
        if (!checkLength(field, values.size(), most)) return;
        for (std::int64_t& value : values) integer(field, value, each);
    }
    void reals(const Field& field, std::vector<double>& values, const RealLimits& each,
               std::size_t max) override {
        if (!checkLength(field, values.size(), max)) return;
        for (double& value : values) real(field, value, each);
    }
    void texts(const Field& field, std::vector<std::string>& values, std::size_t most) override {
        checkLength(field, values.size(), most);
    }
    void pairs(const Field& field, std::vector<std::pair<std::int64_t, std::int64_t>>& values,
               const IntegerLimits& each, std::size_t most) override {
        if (!checkLength(field, values.size(), most)) return;
        for (auto& [first, second] : values) {
            integer(field, first, each);
            integer(field, second, each);
        }
    }
    void group(const Field& field, const std::function<void()>& inside) override {
        path_.push_back({field.key});
        inside();
        path_.pop_back();
    }
    void kind(const Field& field, std::span<const std::string_view>, std::size_t,
              const std::function<void(std::size_t)>&, const std::function<void()>& inside) override {
        group(field, inside);
    }
    void list(const Field& field, std::size_t size, const std::function<void(std::size_t)>&,
              const std::function<void(std::size_t)>& item, std::size_t most) override {
        if (!checkLength(field, size, most)) return;
        for (std::size_t i = 0; i < size; ++i) {
            path_.push_back({field.key, i});
            item(i);
            path_.pop_back();
        }
    }

  private:
    struct Level {
        std::string_view key;
        std::optional<std::size_t> index = {};
    };

    bool checkLength(const Field& field, std::size_t size, std::size_t most) {
        if (size > most)
            refuse(field, "a list of " + std::to_string(size), "at most " + std::to_string(most));
        return size <= most;
    }
    void refuse(const Field& field, const std::string& found, const std::string& expected) {
        std::string where;
        for (const Level& level : path_) {
            where.append(level.key) += '.';
            if (level.index) where.append(std::to_string(*level.index)) += '.';
        }
        problems.push_back({where.append(field.key), found + ", expected " + expected});
    }

    std::vector<Level> path_;
};

}  // namespace

Problems limitProblems(const Description& describe) {
    LimitChecker checker;
    describe(checker);
    return std::move(checker.problems);
}

}  // namespace rondo
