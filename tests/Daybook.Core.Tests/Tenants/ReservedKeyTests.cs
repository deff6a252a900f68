using Daybook.Core.Tests.Remote;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Tenants;

/// <summary>Ordinary keys that look like a tenant's, next to real tenants.</summary>
public sealed class ReservedKeyTests
{
    private const string Old = "@tenant:old/", Ann = Old + "ann";

    private static readonly Join s_ann = new(Ann, "ann@example.org", "red");

    [Fact]
    public void Allowed_key_shares_tags_values_and_transactions_with_other_ordinary_keys() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann, new Join("bob", Old + "mail", "red"), new Join("cy", "cy@example.org", Old + "blue"));
        await club.AcceptAsync(club.Book, new Give(Ann, "bob", 5), new Give("cy", Ann, 7));
        await club.ReopenAsync();

        Assert.Equal([2], await ClubBook.PointsAsync(Ann, club.Book));
        var squads = await club.Book.ReadTogetherAsync([(typeof(Squad), "red"), (typeof(Squad), Old + "blue")]);
        Assert.Equal([new Squad(2), new Squad(1)], squads.Select(read => read.State));
        foreach (var email in (string[])[s_ann.Email, Old + "mail"])
        {
            var taken = await club.Book.SendAsync(new Join("eve", email, "red"), club.NewId());
            Assert.Equal("email-taken", Assert.IsType<Outcome.Rejected>(taken).Reason);
        }
        var (claimed, conflicts) = await club.Book.Admin.BackfillUniqueValuesAsync();
        Assert.Equal((0, 0), (claimed, conflicts.Count));
    }, Allow);

    [Fact]
    public void Reactions_timers_and_documents_of_an_allowed_key_have_no_scope() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann, new Promise(Ann, 100, InSeconds: 60));
        await club.AcceptAsync(club.North, s_ann with { Member = "ann" }, new Promise("ann", 10, InSeconds: 60));
        await club.PassAsync(5);
        await club.ReopenAsync();
        await club.PassAsync(120);

        Assert.Equal(new Standing(Ann, 101), await club.Book.ReadModel<Standing>().GetAsync(Ann));
        Assert.Equal([new Standing("ann", 11)], await club.North.ReadModel<Standing>().QueryAsync().Select(row => row.Value).ToListAsync());
    }, book => Allow(book.AddReaction<Welcome>()));

    [Fact]
    public void Data_subjects_of_an_allowed_key_have_no_scope() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann, new Note(Old + "sheet", "bob", "about Bob"), new Note("sheet", Ann, "about Ann"));

        await club.Book.PersonalData.ForgetAsync(StreamId.For("member", "bob"));
        await club.Book.PersonalData.ForgetAsync(StreamId.For("member", Ann));
        await club.PassAsync(5);

        Assert.Equal(new Sheet(null), (await club.Book.ReadAsync<Sheet>(Old + "sheet")).State);
        Assert.Equal(new Sheet(null), (await club.Book.ReadAsync<Sheet>("sheet")).State);
    }, Allow);

    [Fact]
    public void Other_tenants_stay_out_of_reach_and_cannot_reach_allowed_keys() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann);
        await club.AcceptAsync(club.North, s_ann with { Member = "ann" });
        var bob = new Join(Old + "bob", "bob@example.org", "red");

        await FailsAsync(async () => await club.Book.ReadAsync<Member>("@tenant:north/ann"), "AllowReservedKeys");
        await FailsAsync(async () => await club.Book.SendAsync(new Give(Ann, "@tenant:north/ann", 1), club.NewId()), "AllowReservedKeys");
        await FailsAsync(async () => await club.Book.SendAsync(bob with { Squad = "@tenant:north/red" }, club.NewId()), "'@tenant:'");
        await FailsAsync(async () => await club.Book.SendAsync(bob with { Email = "@tenant:north/a" }, club.NewId()), "AllowReservedKeys");
        await FailsAsync(async () => await club.North.ReadAsync<Member>(Ann), "'@tenant:'");
        await FailsAsync(async () => await club.North.SendAsync(new Join("eve", Old + "mail", "red"), club.NewId()), "'@tenant:'");
        await FailsAsync(async () => await club.Book.Streams.ReadAllAsync(filter: new() { Tenant = "old" }).CountAsync(), "cannot be used");
        await club.AcceptAsync(club.Book, new Note(Old + "sheet", "eve", "@tenant:north/eve")); // its text is a document key
        await club.PassAsync(5);
        Assert.Equal(["ann"], await club.North.ReadModel<Standing>().QueryAsync().Select(row => row.Key).ToListAsync());
    }, Allow);

    [Theory]
    [InlineData("@tenant:old/", "old")]
    [InlineData("@tenant:old/17", "old")]
    [InlineData("@tenant:old", "old older")]
    [InlineData("@tenant:", "ol old older Old")]
    [InlineData("@tenant:no name", "")]
    public void Tenant_whose_keys_could_have_an_allowed_prefix_is_rejected(string prefix, string rejected) => ClubBook.Run(club =>
    {
        string[] tenants = ["ol", "old", "older", "Old"];
        var failing = tenants.Where(tenant => Record.Exception(() => club.Book.ForTenant(tenant)) is DaybookException);
        Assert.Equal(rejected, string.Join(' ', failing));
        return Task.CompletedTask;
    }, book => book.AllowReservedKeys("@tenant:first/").AllowReservedKeys(prefix));

    [Fact]
    public async Task Allowed_keys_travel_to_the_owners_in_other_processes()
    {
        var keys = new MemorySubjectKeyStore();
        await using var processes = await TwoProcesses.StartAsync(
            typeof(ClubHandlers), typeof(ClubHandlers), book => book.UseSubjectKeys(keys).AllowReservedKeys(Old));
        var members = Enumerable.Range(0, 8).Select(i => $"{Old}{i}").ToList();
        foreach (var member in members)
            Assert.IsType<Outcome.Accepted>(await processes[0].SendAsync(new Join(member, member, "red"), CommandId.From("join", member)));
        foreach (var member in members.Skip(1))
            Assert.IsType<Outcome.Accepted>(await processes[0].SendAsync(new Give(member, members[0], 1), CommandId.From("give", member)));

        Assert.Equal([7], await ClubBook.PointsAsync(members[0], processes[1]));
    }

    [Theory]
    [InlineData("")]
    [InlineData("@tenant")]
    [InlineData("member/@tenant:old/")]
    public void Prefix_that_is_not_reserved_is_rejected(string prefix) =>
        Assert.Equal(ErrorCode.InvalidArgument, Assert.Throws<DaybookException>(() => new DaybookBuilder().AllowReservedKeys(prefix)).Code);

    private static void Allow(DaybookBuilder book) => book.AllowReservedKeys(Old);

    private static async Task FailsAsync(Func<Task> call, string words) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<DaybookException>(call)).Message, StringComparison.Ordinal);
}
