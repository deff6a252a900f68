namespace Daybook.BookKeeper;

/// <summary>
/// The checksum that detects corruption of a ledger's entries. It is chosen when the ledger is created. The numeric values match those in
/// BookKeeper's ledger metadata.
/// </summary>
public enum DigestType
{
    /// <summary>CRC-32, as in zlib. It takes 8 bytes per entry, of which the upper four are zero.</summary>
    Crc32 = 1,

    /// <summary>
    /// HMAC-SHA1 keyed by the ledger's password, 20 bytes per entry. It is the only digest type that also detects tampering. Java calls it
    /// <c>MAC</c>.
    /// </summary>
    Hmac = 2,

    /// <summary>Hardware-accelerated CRC-32C, 4 bytes per entry. Recommended for new ledgers.</summary>
    Crc32C = 3,

    /// <summary>No checksum. Corruption is not detected.</summary>
    Dummy = 4,
}
