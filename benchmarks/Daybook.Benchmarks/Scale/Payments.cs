using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Daybook.Benchmarks.Scale;

public sealed record Pay(Guid Payment, long Cents, string Currency)
{
    private const long FirstMillisecond = 1_800_000_000_000, PerMillisecond = 10;

    /// <summary>The payment with a number. Its key is a GUID of version 4 or 7 that any process can compute again.</summary>
    public static Pay Numbered(long number, bool isTimeOrdered)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(BitConverter.GetBytes(number), hash);
        if (isTimeOrdered)
            BinaryPrimitives.WriteInt64BigEndian(hash, (FirstMillisecond + (number / PerMillisecond)) << 16);
        (hash[6], hash[8]) = ((byte)(hash[6] & 0x0F | (isTimeOrdered ? 0x70 : 0x40)), (byte)(hash[8] & 0x3F | 0x80));
        return new Pay(new Guid(hash[..16], bigEndian: true), 10_000 + (number % 90_000), "EUR");
    }
}

[EventType("bench.paid.v1")]
public sealed record Paid(long Cents, string Currency);

[Aggregate("payment")]
public sealed record SettledPayment(long Cents, string Currency)
{
    public static SettledPayment Create(Paid e) => new(e.Cents, e.Currency);
}

public static class PaymentHandlers
{
    public static Decision Handle(Pay c, SettledPayment? payment) =>
        payment is null ? Decision.Emit(new Paid(c.Cents, c.Currency)) : Decision.Reject("already-paid");
}
