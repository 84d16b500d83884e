#include "engine/algorithms/changed_settings.h"

#include <any>
#include <map>

#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

/// Visits the given settings first and remembers them. It then visits default settings, which it gives the
/// same kinds and list lengths, and notes the differences.
class DefaultComparer final : public SpecVisitor {
  public:
    std::vector<ChangedSetting> compare(RunSpec given) {
        given.describe(*this);
        visitsDefaults_ = true;
        RunSpec().describe(*this);
        return std::move(changed_);
    }

    void text(const Field& field, std::string& value) override { visit(field, value); }
    void integer(const Field& field, std::int64_t& value, const IntegerLimits&) override {
        visit(field, value);
    }
    void real(const Field& field, double& value, const RealLimits&) override { visit(field, value); }
    void boolean(const Field& field, bool& value) override { visit(field, value); }
    void optionalInteger(const Field& field, std::optional<std::int64_t>& value,
                         const IntegerLimits&) override {
        visit(field, value);
    }
    void optionalReal(const Field& field, std::optional<double>& value, const RealLimits&) override {
        visit(field, value);
    }
    void integers(const Field& field, std::vector<std::int64_t>& value, const IntegerLimits&,
                  std::size_t) override {
        visit(field, value);
    }
    void reals(const Field& field, std::vector<double>& values, const RealLimits&, std::size_t) override {
        visit(field, values);
    }
    void texts(const Field& field, std::vector<std::string>& value, std::size_t) override {
        visit(field, value);
    }
    void pairs(const Field& field, std::vector<std::pair<std::int64_t, std::int64_t>>& value,
               const IntegerLimits&, std::size_t) override {
        visit(field, value);
    }
    void choice(const Field& field, std::size_t& index, std::span<const std::string_view>) override {
        visit(field, index);
    }
    void group(const Field& field, const std::function<void()>& inside) override { within(field, inside); }
    void kind(const Field& field, std::span<const std::string_view>, std::size_t index,
              const std::function<void(std::size_t)>& select, const std::function<void()>& inside) override {
        within(field, [&] {
            select(visit({.key = "kind"}, index));
            inside();
        });
    }
    void list(const Field& field, std::size_t size, const std::function<void(std::size_t)>& resize,
              const std::function<void(std::size_t)>& item, std::size_t) override {
        const std::size_t given = visit(field, size);
        resize(given);
        within(field, [&] {
            for (std::size_t i = 0; i < given; ++i) {
                const std::string index = std::to_string(i);
                within({.key = index}, [&] { item(i); });
            }
        });
    }

  private:
    /// Returns the given value.
    template <class T>
    T visit(const Field& field, const T& value) {
        const std::string path = prefix_ + std::string(field.key);
        if (!visitsDefaults_) {
            given_[path] = {value, applies_ && field.applies};
            return value;
        }
        const auto entry = given_.find(path);
        const T* given = entry == given_.end() ? nullptr : std::any_cast<T>(&entry->second.value);
        if (!given || *given == value) return value;
        changed_.push_back({path, entry->second.applies});
        return *given;
    }
    void within(const Field& field, const std::function<void()>& inside) {
        const std::size_t length = prefix_.size();
        const bool applied = applies_;
        prefix_ += std::string(field.key) + ".";
        applies_ = applied && field.applies;
        inside();
        prefix_.resize(length);
        applies_ = applied;
    }

    struct Given {
        std::any value;
        bool applies = true;
    };
    std::map<std::string, Given> given_;
    std::vector<ChangedSetting> changed_;
    std::string prefix_;
    bool applies_ = true, visitsDefaults_ = false;
};

}  // namespace

std::vector<ChangedSetting> changedSettings(const RunSpec& spec) {
    return DefaultComparer().compare(spec);
}

}  // namespace rondo
