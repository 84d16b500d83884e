#pragma once

#include <cstddef>
#include <string>

// What the name of a column suggests about its values.

namespace rondo {

inline constexpr std::size_t kMinIdentifiers = 20;  ///< a column with fewer values is no identifier

// The reasons for ignoring a column that later steps look for.
inline constexpr const char* kRowNumbers = "row numbers";
inline constexpr const char* kAmbiguousDates = "dates that need data.date_order";
inline constexpr const char* kNamesGroups = "names the groups";
inline constexpr const char* kLateDates = "the test rows are later than all its training values";

bool isNamedLikeId(const std::string& name);
/// True for what is measured repeatedly: patient, user_id, "Engine no".
bool isNamedLikeSubject(const std::string& name);
/// True for the people whom a table is about: patient, "Full name", customerName.
bool isNamedLikeDataSubject(const std::string& name);
/// True for them and for anyone else: attending_doctor, "Created by", "Mother's surname".
bool isNamedLikePerson(const std::string& name);
/// True for who may own data: hospital, user_id, "Store name".
bool isNamedLikeClient(const std::string& name);
bool isNamedLikeQuantity(const std::string& name);
/// True for date and timestamp, but not for time and year, which may also be a duration or a house's age.
bool isNamedLikeDate(const std::string& name);
/// True for time, t, year, day and the like.
bool isNamedLikeTime(const std::string& name);
/// True for record, seq and invoice_no, and for what isNamedLikeId() accepts.
bool isNamedLikeCounter(const std::string& name);

}  // namespace rondo
