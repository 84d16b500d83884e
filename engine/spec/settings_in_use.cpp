#include "engine/spec/settings_in_use.h"

#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

class UseLister final : public SpecVisitor {
  public:
    using Inside = std::function<void()>;
    using ByIndex = std::function<void(std::size_t)>;
    std::vector<SettingInUse> settings;

    void text(const Field& field, std::string& value) override {
        if (!value.empty()) add(field.key);
    }
    void integer(const Field& field, std::int64_t& value, const IntegerLimits&) override {
        if (field.applies) add(field.key).number = static_cast<double>(value);
    }
    void real(const Field& field, double& value, const RealLimits&) override {
        if (field.applies) add(field.key).number = value;
    }
    void boolean(const Field& field, bool&) override { add(field.key); }
    void optionalInteger(const Field& field, std::optional<std::int64_t>& value,
                         const IntegerLimits&) override {
        if (value) add(field.key).number = static_cast<double>(*value);
    }
    void optionalReal(const Field& field, std::optional<double>& value, const RealLimits&) override {
        if (value) add(field.key).number = *value;
    }
    void integers(const Field& field, std::vector<std::int64_t>& values, const IntegerLimits&,
                  std::size_t) override {
        if (!values.empty()) add(field.key);
    }
    void reals(const Field& field, std::vector<double>& values, const RealLimits&, std::size_t) override {
        if (!values.empty()) add(field.key);
    }
    void texts(const Field& field, std::vector<std::string>& values, std::size_t) override {
        if (!values.empty()) add(field.key);
    }
    void pairs(const Field& field, std::vector<std::pair<std::int64_t, std::int64_t>>& values,
               const IntegerLimits&, std::size_t) override {
        if (!values.empty()) add(field.key);
    }
    void choice(const Field& field, std::size_t& index, std::span<const std::string_view> names) override {
        if (field.applies) add(field.key).choice = names[index];
    }
    void group(const Field& field, const Inside& inside) override {
        if (field.applies) within(field, inside);
    }
    void kind(const Field& field, std::span<const std::string_view> names, std::size_t index, const ByIndex&,
              const Inside& inside) override {
        group(field, [&] {
            add("kind=" + std::string(names[index]));
            inside();
        });
    }
    void list(const Field& field, std::size_t size, const ByIndex&, const ByIndex& item,
              std::size_t) override {
        for (std::size_t i = 0; i < size; ++i)
            within(field, [&] {
                parent_.path += std::to_string(i) + '.';
                parent_.item = i;
                item(i);
            });
    }

  private:
    SettingInUse& add(std::string_view key) {
        SettingInUse& setting = settings.emplace_back(parent_);
        setting.path += key;
        setting.name += key;
        return setting;
    }
    void within(const Field& field, const Inside& inside) {
        const SettingInUse outer = parent_;
        parent_.path.append(field.key) += '.';
        parent_.name.append(field.key) += '.';
        inside();
        parent_ = outer;
    }

    SettingInUse parent_;
};

}  // namespace

std::vector<SettingInUse> settingsInUse(RunSpec spec) {
    UseLister lister;
    spec.describe(lister);
    return std::move(lister.settings);
}

}  // namespace rondo
