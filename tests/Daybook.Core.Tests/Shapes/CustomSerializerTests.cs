using System.Buffers;
using System.Runtime.Serialization;
using System.Text.Json;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;

namespace Daybook.Core.Tests.Shapes;

/// <summary>The format of a custom serializer is unknown, so the book compares the members of the .NET types.</summary>
public sealed class CustomSerializerTests
{
    private static readonly Terms s_terms = new(25, Verdict.Declined);
    private readonly ReleasedBook _book = new(builder => builder.Configure(o => o.Partitions = 1));
    private bool _isJson;

    [Theory]
    [InlineData(typeof(Renamed), "stored values have \"fee\"")]
    [InlineData(typeof(NameKept), "only the names in the code are compared")]
    [InlineData(typeof(Shifted), "would be read as Inserted.Approved")]
    [InlineData(typeof(Turned), "another position or other attributes")]
    [InlineData(typeof(Marked), "another position or other attributes")]
    public async Task Changed_event_is_refused_until_it_is_accepted(Type terms, string cause)
    {
        await AgreeAsync(s_terms, "a");

        var refusal = await Assert.ThrowsAsync<DaybookException>(async () => await Release(terms).OpenAsync());

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        await (await Release(terms).Accepting(refusal).OpenAsync()).DisposeAsync();
    }

    [Theory]
    [InlineData(true, Appended.Pending, null)]
    [InlineData(true, Appended.Approved, "waived")]
    [InlineData(false, Appended.Pending, null)]
    [InlineData(false, Appended.Approved, "waived")]
    public async Task Addition_at_the_end_is_admitted_and_fails_after_a_rollback(bool isJson, Appended verdict, string? note)
    {
        _isJson = isJson;
        await AgreeAsync(s_terms, "old");
        await AgreeAsync(new Grown(1, verdict, note), "new");

        await using var book = await Release(typeof(Terms)).OpenAsync();

        Assert.Equal(s_terms, (await book.ReadAsync<Loan<Terms>>("old")).State!.Terms);
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadAsync<Loan<Terms>>("new"));
        Assert.Equal(ErrorCode.UnknownType, error.Code);
    }

    private DaybookBuilder Release(Type terms) =>
        _book.Builder().UseSerializer(new Prefixed(_isJson ? [] : [0])).AddHandlers(typeof(LoanHandlers<>).MakeGenericType(terms));

    private async Task AgreeAsync<T>(T terms, string loan)
    {
        await using var book = await Release(typeof(T)).OpenAsync();
        Assert.IsType<Outcome.Accepted>(await book.Send(new Agree<T>(loan, terms)));
    }

    public sealed record Turned(Verdict Verdict, decimal Fee);

    public sealed record Marked([property: DataMember(Name = "f")] decimal Fee, Verdict Verdict);

    private sealed class Prefixed(byte[] prefix) : IEventSerializer
    {
        public void Serialize(object value, IBufferWriter<byte> destination) =>
            destination.Write([.. prefix, .. JsonSerializer.SerializeToUtf8Bytes(value, value.GetType())]);

        public object Deserialize(Type type, ReadOnlySpan<byte> data) => JsonSerializer.Deserialize(data[prefix.Length..], type)!;
    }
}
