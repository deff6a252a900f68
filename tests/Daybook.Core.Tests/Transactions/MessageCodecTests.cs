using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Servers.Fuzzing;

namespace Daybook.Core.Tests.Transactions;

/// <summary>Messages between partitions survive the way over bytes, and damaged ones have no effect.</summary>
public sealed class MessageCodecTests
{
    /// <summary>The frames of <see cref="Messages"/>, separated by dots.</summary>
    private const string Golden = """
        DC030000F60514FA111111112222333344445555555555550101072A02020877616C6C65742F61010877616C6C65742F620001.
        DC03000015ACE0B5111111112222333344445555555555550201072A020900020877616C6C65742F61010877616C6C65742F6200040126EDBC684FFB2E9F1600
        00007B22616D6F756E74223A312C226C696D6974223A327D0000.
        DC03000038164854111111112222333344445555555555550301072A02090201072A010000000200030001020304050607080000B3A69EA1DA080C0674656E61
        6E74057472616365010877616C6C65742F6103020C746573742E6368616E676564080000007B226279223A357D0014000000020877616C6C65742F6202087761
        6C6C65742F610C746573742E6368616E676564080000007B226279223A317D000001072C010000000200030001020304050607080000B3A69EA1DA080C067465
        6E616E74057472616365010877616C6C65742F6105020C746573742E6368616E676564080000007B226279223A357D0014000000020877616C6C65742F620208
        77616C6C65742F610C746573742E6368616E676564080000007B226279223A317D010126EDBC684FFB2E9F180000007B22616D6F756E74223A352C226C696D69
        74223A3130307D.
        DC030000347361BA111111112222333344445555555555550401072A0207096E6F206C6F6E676572.
        DC0300003F53A89F111111112222333344445555555555550501072A02010101072C.
        DC030000BC5378A2111111112222333344445555555555550601072A020101072C.
        DC03000091926130111111112222333344445555555555550701072A02.
        DC0300006AF84243111111112222333344445555555555550801072A01020401072A02000502072A010100
        """;

    private static readonly Guid s_book = new("11111111-2222-3333-4444-555555555555");
    private static readonly TransactionId s_id = new(new PartitionId(1), new Epoch(7), 42);
    private static readonly BookModel s_model = Model();
    private static readonly CurrentModel s_models = new(s_model, new InjectedObjects(null));
    private readonly MessageCodec _codec = new(s_models, () => s_book);

    public static TheoryData<string> Kinds => [.. Messages().Select(message => message.GetType().Name)];

    [Fact]
    public void Ranks_follow_the_proposals()
    {
        var message = Messages().OfType<PrepareMessage>().Single();
        message.Proposals[1] = message.Proposals[1] with { Ranks = [0, 300] };

        var bytes = BytesOf(message);

        Assert.EndsWith("7D000100AC02", Convert.ToHexString(bytes), StringComparison.Ordinal);
        Assert.Equal([null, [0, 300]], ((PrepareMessage)_codec.Read(bytes)).Proposals.Select(proposal => proposal.Ranks));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Message_that_was_read_has_the_bytes_of_the_one_that_was_written(string kind)
    {
        var message = Messages().First(message => message.GetType().Name == kind);
        var bytes = BytesOf(message);
        var read = _codec.Read(bytes);
        Assert.Equal((message.GetType(), message.Transaction, message.To), (read.GetType(), read.Transaction, read.To));
        Assert.Equal(bytes, BytesOf(read));
    }

    /// <summary>Silos of two releases exchange these. A release that changes them needs a new version, and sends it only at its level.
    /// </summary>
    [Fact]
    public void Messages_keep_the_bytes_of_level_0_3_0() => Assert.Equal(
        Golden.Split('.').Select(message => string.Concat(message.Where(char.IsAsciiHexDigit))),
        Messages().Select(message => Convert.ToHexString(BytesOf(message))));

    [Theory]
    [InlineData(nameof(GrantMessage))]
    [InlineData(nameof(PrepareMessage))]
    public void Message_that_is_too_large_is_refused_before_all_of_it_is_written(string kind)
    {
        var message = Messages().First(message => message.GetType().Name == kind);
        var codec = new MessageCodec(s_models, () => s_book) { MaxFrameBytes = 1 };
        using var encoder = new RecordEncoder();

        Assert.Equal(ErrorCode.TooLarge, Assert.Throws<DaybookException>(() => codec.Write(encoder, message)).Code);
        Assert.InRange(encoder.Length, 1, BytesOf(message).Length - 1);
    }

    [Fact]
    public void T5_flipped_or_missing_bytes_are_refused()
    {
        foreach (var bytes in Messages().Select(BytesOf))
        {
            for (var i = 0; i < bytes.Length; i++)
            {
                var flipped = (byte[])bytes.Clone();
                flipped[i] ^= 1;
                Refused(flipped);
                Refused(bytes[..i]);
            }
        }
    }

    [Fact]
    public Task Damage_that_the_checksum_does_not_show_gets_a_named_error() => new Fuzzer(Tier.Size(700, 100_000))
    {
        Seal = WithChecksum,
        Errors = [ErrorCode.Corrupted, ErrorCode.NewerFormat, ErrorCode.InvalidArgument, ErrorCode.UnknownType, ErrorCode.Unavailable],
    }.RunAsync([.. Messages().Select(BytesOf)], bytes => _codec.Read(bytes));

    [Fact]
    public Task Refusal_of_a_damaged_message_can_be_read_by_its_receiver() => new Fuzzer(Tier.Size(700, 100_000)) { Seal = WithChecksum }
        .RunAsync([.. Messages().Select(BytesOf)], bytes =>
        {
            var why = new DaybookException(ErrorCode.Corrupted, "It is damaged.");
            var refusal = (MessageCodec.RefusalOf(bytes, why) ?? throw why).Message;
            Assert.Null(Record.Exception(() => _codec.Read(BytesOf(refusal))));
        });

    [Fact]
    public void Message_of_another_book_or_version_is_refused_by_name()
    {
        var bytes = BytesOf(new QueryMessage(s_id, new PartitionId(2)));
        Assert.Equal(ErrorCode.InvalidArgument,
            Assert.Throws<DaybookException>(() => new MessageCodec(s_models, () => Guid.Empty).Read(bytes)).Code);
        bytes[1]++;
        Assert.Equal(ErrorCode.NewerFormat, Assert.Throws<DaybookException>(() => _codec.Read(bytes)).Code);
        bytes[1] -= 2;
        Assert.Equal(ErrorCode.NewerFormat, Assert.Throws<DaybookException>(() => _codec.Read(bytes)).Code);
    }

    /// <summary>While handlers are replaced, two processes may have different versions of a state. A member that the sender did not have is
    /// not its default.</summary>
    [Fact]
    public void State_of_another_shape_is_not_taken_for_one_of_this()
    {
        var (old, now) = (ModelOf(typeof(First.Handlers)), ModelOf(typeof(Second.Handlers)));
        using var encoder = new RecordEncoder();
        SentState.Write(encoder, old, new First.Till(5));
        var bytes = encoder.WrittenSpan.ToArray();
        var same = new RecordDecoder(bytes);
        Assert.Equal(new First.Till(5), old.Form.Open(SentState.Read(ref same, old)));
        var other = new RecordDecoder(bytes);
        Assert.IsType<ForeignState>(SentState.Read(ref other, now));
        Assert.True(other.AtEnd);
    }

    [Theory]
    [InlineData(nameof(LockMessage), nameof(GrantMessage), true)]
    [InlineData(nameof(GrantMessage), nameof(GrantMessage), false)]
    [InlineData(nameof(PrepareMessage), nameof(VoteMessage), true)]
    [InlineData(nameof(VoteMessage), nameof(VoteMessage), false)]
    public void Message_of_a_newer_version_becomes_an_error_for_its_coordinator(string kind, string answer, bool isForSender)
    {
        var bytes = BytesOf(Messages().First(message => message.GetType().Name == kind));
        bytes[1]++;
        var why = Assert.Throws<DaybookException>(() => _codec.Read(bytes));

        var (message, book, toSender) = MessageCodec.RefusalOf(bytes, why)!;

        Assert.Equal((answer, s_id, new PartitionId(2)), (message.GetType().Name, message.Transaction, message.From));
        Assert.Equal((s_book, isForSender), (book, toSender));
        Assert.Equal(ErrorCode.NewerFormat, ((message as GrantMessage)?.Error ?? ((VoteMessage)message).Refusal)?.Code);
        bytes[^1] ^= 1;
        Assert.Null(MessageCodec.RefusalOf(bytes, why));
    }

    private static byte[] WithChecksum(byte[] frame) =>
        frame.Length < 8 ? frame : [.. frame[..4], .. BitConverter.GetBytes(Crc32C.Compute(frame.AsSpan(8))), .. frame[8..]];

    private static AggregateModel ModelOf(Type handlers) =>
        ModelFactory.Build([model => model.AddHandlers(handlers)]).Aggregates.Single();

    private void Refused(byte[] bytes) =>
        Assert.Contains(Assert.Throws<DaybookException>(() => _codec.Read(bytes)).Code,
            new[] { ErrorCode.Corrupted, ErrorCode.NewerFormat });

    private byte[] BytesOf(TransactionMessage message)
    {
        using var encoder = new RecordEncoder();
        _codec.Write(encoder, message);
        return encoder.WrittenSpan.ToArray();
    }

    private static TransactionMessage[] Messages()
    {
        var wallet = s_model.Aggregate(typeof(Wallet));
        var targets = new[] { new Target(wallet.StreamOf("a"), wallet, true), new Target(wallet.StreamOf("b"), wallet, false) };
        var to = new PartitionId(2);
        var (options, next) = (new CommandOptions { Tenant = "tenant", TraceParent = "trace" }, s_id with { Number = 44 });
        object[] events = [new Changed(5), new TaggedEvent(new Changed(1), ["wallet/b", "wallet/a"])];
        var write = new StreamWrite(targets[0].Stream, wallet, 4, events, wallet.Form.Keep(new Wallet(5, 100)), true);
        return
        [
            new LockMessage(s_id, to, targets) { IsWider = true },
            new GrantMessage(s_id, to, new Epoch(9), targets,
                [new StreamState(wallet.Form.Keep(new Wallet(1, 2)), 4), new StreamState(null, 0)], null),
            new PrepareMessage(s_id, to, new Epoch(9), 638_000_000_000_000_000,
                [new(s_id, CommandId, options, [write.WithoutState()]), new(next, CommandId, options, [write with { LastVersion = 6 }])]),
            new VoteMessage(s_id, to, new DaybookException(ErrorCode.NotOwner, "no longer")),
            Covering(new DecisionMessage(s_id, to, commit: true), next),
            Covering(new AppliedMessage(s_id, to), next),
            new QueryMessage(s_id, to),
            new BundleMessage(
                [new VoteMessage(s_id, to, null), new DecisionMessage(s_id with { Coordinator = to }, s_id.Coordinator, true)]),
        ];
    }

    private static OutcomeMessage Covering(OutcomeMessage message, TransactionId other)
    {
        message.Add(other);
        return message;
    }

    private static CommandId CommandId { get; } = new(new Guid(1, 2, 3, [1, 2, 3, 4, 5, 6, 7, 8]));

    private static BookModel Model()
    {
        var builder = ModelFactory.NewBuilder();
        foreach (var method in typeof(WalletHandlers).GetMethods().Where(method => method.Name == "Handle"))
            builder.AddHandler(method);
        return builder.Build();
    }

    private sealed record Count(string Till);

    private static class First
    {
        public sealed record Till(int Amount)
        {
            public static Till Create(Changed e) => new(e.By);
        }

        public static class Handlers
        {
            public static Decision Handle(Count c, Till till) => Decision.Nothing;
        }
    }

    private static class Second
    {
        public sealed record Till(int Amount, int Reserved)
        {
            public static Till Create(Changed e) => new(e.By, 1);
        }

        public static class Handlers
        {
            public static Decision Handle(Count c, Till till) => Decision.Nothing;
        }
    }
}
