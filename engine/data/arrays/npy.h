#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

#include "engine/data/load_watch.h"

namespace rondo {

/// Where an array of NumPy's lies: in a .npy file, or in an archive of them (.npz).
struct NpyPlace {
    std::string file;
    std::string entry;  ///< of the archive: "x_train.npy"; empty: the file is the array

    std::string text() const { return entry.empty() ? file : file + "/" + entry; }
    std::string name() const;  ///< "x_train"
};

/// An array of numbers. Its values are in C's order, as this processor writes them, whatever the file has.
struct NpyArray {
    std::vector<std::int64_t> dims;
    char kind = 'u';                  ///< b: truth values; i, u: whole numbers; f: floats; S, U: texts
    std::size_t width = 1;            ///< bytes of a value
    std::vector<std::uint8_t> bytes;  ///< empty if only the header was read

    std::size_t size() const;   ///< values, at most 4·10⁹
    std::string sizes() const;  ///< "60000 x 28 x 28"
    bool isText() const { return kind == 'S' || kind == 'U'; }
    /// The values from one on, as many as `out` takes; of numbers only.
    void read(std::size_t from, std::span<double> out) const;
    std::string text(std::size_t value) const;  ///< in UTF-8; of texts only
};

// All of these throw BadInput with the file and what is wrong with it.

/// The arrays at `path`, in the order of their names: those of an archive; those in a folder; or those beside
/// a .npy file.
std::vector<NpyPlace> findArrays(const std::string& path);

/// Reads versions 1 to 3 of the format, with numbers or texts of either byte order, in C's or Fortran's
/// order. Python objects (pickles) are refused: reading them would run code from the file. So are arrays
/// larger than 4 GB, before any memory is taken, and files that hold less or more than their header says.
/// `most`: about so many bytes are read, and dims[0] is what they hold. Throws DataCancelled soon after a
/// stop is requested. Cost: as long as reading and unpacking take. Thread: any.
NpyArray readArray(const NpyPlace& place, const LoadWatch& watch = {},
                   std::size_t most = std::numeric_limits<std::size_t>::max());
/// Reads only the header.
NpyArray readArrayHeader(const NpyPlace& place);

}  // namespace rondo
