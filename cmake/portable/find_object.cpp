// Lets the dynamically linked archive run with glibc 2.34, as on RHEL 9 and Amazon Linux 2023. libgcc finds
// the unwind tables for an exception with _dl_find_object(), which glibc added in 2.35. This replacement sets
// the one field that libgcc reads on amd64 and arm64.
#include <dlfcn.h>
#include <link.h>

#include <span>

extern "C" int __wrap__dl_find_object(void* address, dl_find_object* result) {
  struct Search {
    ElfW(Addr) address;
    ElfW(Addr) tables;
  } search{reinterpret_cast<ElfW(Addr)>(address), 0};
  const auto contains_address = [](dl_phdr_info* object, std::size_t /*size*/, void* data) -> int {
    auto& [wanted, tables] = *static_cast<Search*>(data);
    bool found = false;
    tables = 0;
    for (const auto& segment : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
      const auto start = object->dlpi_addr + segment.p_vaddr;
      if (segment.p_type == PT_LOAD && wanted >= start && wanted < start + segment.p_memsz) found = true;
      if (segment.p_type == PT_GNU_EH_FRAME) tables = start;
    }
    return found;
  };
  if (dl_iterate_phdr(contains_address, &search) == 0) return -1;
  *result = {};
  result->dlfo_eh_frame = reinterpret_cast<void*>(search.tables);
  return 0;
}
