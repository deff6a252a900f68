using System.Security.Cryptography;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Orleans.Relay;
using Daybook.Servers.Fuzzing;
using Daybook.Testing.Time;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>The records in which replicas forward through the coordinator.</summary>
public sealed class MailboxTests : IDisposable
{
    /// <summary>Requests from the key <c>AABB</c> with letter 7, <c>hi</c>, sealed with 32 zeros.</summary>
    private const string Golden = "010202AABB0101010101010101010101014DF7AD573C104B9E6D46DD9334847E6E7740C36A12E0";

    private readonly MemoryCoordinator _coordinator = new();
    private readonly ManualTime _time = new();
    private readonly Mailbox _sender, _owner;

    public MailboxTests() => (_sender, _owner) = (new Mailbox(_coordinator, _time), new Mailbox(_coordinator, _time));

    [Fact]
    public void Stored_parcel_has_format_1()
    {
        var parcel = Parcel.Parse(Convert.FromHexString(Golden));

        var frame = Assert.Single(parcel.Open(new byte[32]));
        Assert.Equal((ParcelKind.Requests, "6869"), (parcel.Kind, Convert.ToHexString(frame)));
        Assert.Equal(Golden, Convert.ToHexString(parcel.ToBytes()));
        Assert.Equal(ErrorCode.NewerFormat, Assert.Throws<DaybookException>(() => Parcel.Parse([2])).Code);
    }

    [Fact]
    public Task Damaged_parcel_gets_a_named_error() =>
        new Fuzzer(Tier.Size(300, 20_000)).RunAsync([Convert.FromHexString(Golden)], bytes => Parcel.Parse([.. bytes]).Open(new byte[32]));

    [Fact]
    public async Task Frame_larger_than_a_record_arrives_once_and_only_its_recipient_can_read_it()
    {
        byte[] content = [.. Enumerable.Repeat("personal"u8.ToArray(), 30_000).SelectMany(word => word)];
        await _sender.PostAsync(_owner.Address,
            Parcel.Seal(ParcelKind.Requests, _sender.PublicKey, [content], _sender.KeyWith(_owner.PublicKey)));
        foreach (var key in await _coordinator.ListAsync(BookKeys.ReplicaMail))
            Assert.Equal(-1, (await _coordinator.ReadAsync(key))!.Value.Span.IndexOf("personal"u8));

        var parcel = Parcel.Parse(Assert.Single(await _owner.CollectAsync(isOwner: false).ToListAsync()));

        Assert.Equal(content, Assert.Single(parcel.Open(_owner.KeyWith(parcel.Sender))));
        Assert.Throws<DaybookException>(() => parcel.Open(RandomNumberGenerator.GetBytes(32)));
        Assert.Empty(await _coordinator.ListAsync(BookKeys.ReplicaMail));
    }

    [Fact]
    public async Task Hellos_do_not_pile_up_and_only_the_owner_takes_them()
    {
        for (var i = 0; i < 3; i++)
            await _sender.PostAsync(Mailbox.Owner, new Parcel(ParcelKind.Hello, _sender.PublicKey, default));

        Assert.Empty(await _sender.CollectAsync(isOwner: false).ToListAsync());
        Assert.Single(await _owner.CollectAsync(isOwner: true).ToListAsync());
    }

    [Fact]
    public async Task Owner_deletes_incomplete_and_uncollected_parcels_after_a_minute()
    {
        await _owner.PostAsync(_sender.Address, new Parcel(ParcelKind.Welcome, _owner.PublicKey, default));
        await _coordinator.CreateAsync($"{BookKeys.ReplicaMail}/{_owner.Address}.{_sender.Address}.000000000001.00002.00000", new byte[1]);
        Assert.Empty(await _owner.CollectAsync(isOwner: true).ToListAsync());
        Assert.Equal(2, (await _coordinator.ListAsync(BookKeys.ReplicaMail)).Count);

        _time.Advance(TimeSpan.FromSeconds(61));

        Assert.Empty(await _owner.CollectAsync(isOwner: true).ToListAsync());
        Assert.Empty(await _coordinator.ListAsync(BookKeys.ReplicaMail));
    }

    public void Dispose()
    {
        _sender.Dispose();
        _owner.Dispose();
    }
}
