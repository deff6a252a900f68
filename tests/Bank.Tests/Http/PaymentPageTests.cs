using System.Text.RegularExpressions;
using Bank.Tests.Running;
using Daybook.Servers.Debian;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Bank.Tests.Http;

/// <summary>A payment from the page happens once, whatever is clicked, reloaded or lost.</summary>
[Collection(BrowserCollection.Name), Integration]
public sealed class PaymentPageTests(Browser shared)
{
    private const string Ten = "transfer of 10.00 EUR from alice to bob.";

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_double_click_or_a_held_Enter_pays_once_and_a_repeat_must_be_confirmed()
    {
        await using var visit = await Visit.StartAsync(shared);
        var page = visit.Page;
        foreach (var gap in (int[])[30, 100, 300])
        {
            await visit.TransferAsync($"{gap}");
            await page.WaitForTimeoutAsync(gap);
            await page.Mouse.DownAsync();
            await page.Mouse.UpAsync();
            await Expect(visit.Sent.First).ToContainTextAsync($"Done: transfer of {gap}.00 EUR");
        }
        await visit.FillAsync("transfer", "alice", "bob", "10", "EUR");
        await page.FocusAsync("#transfer [name=amount]");
        for (var repeat = 0; repeat < 15; repeat++)
            await page.Keyboard.DownAsync("Enter");
        await page.Keyboard.UpAsync("Enter");
        await Expect(visit.Sent.First).ToHaveTextAsync($"Done: {Ten}");

        await visit.TransferAsync("10");
        await Expect(page.Locator("#transfer .note")).ToContainTextAsync("it was done. Nothing more was sent.");
        await Expect(visit.Sent).ToHaveCountAsync(4);
        Assert.Equal("440.00", await visit.HeldByBobAsync());

        await page.GetByText("Do it a second time").ClickAsync();
        await Expect(page.Locator("#sent .accepted")).ToHaveCountAsync(5);
        Assert.Equal("450.00", await visit.HeldByBobAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task An_open_payment_survives_a_reload_and_is_shared_with_a_second_tab()
    {
        await using var visit = await Visit.StartAsync(shared);
        visit.Proxy.Hang();
        await visit.TransferAsync("10");
        await Wait.UntilAsync(() => visit.Proxy.Posts > 0, "the transfer had left the browser");

        await visit.Page.ReloadAsync();
        await Expect(visit.Sent).ToContainTextAsync([Ten]);
        await visit.Page.CloseAsync(); // frees its connections, of which a browser has six
        var other = await visit.InNewTabAsync();
        await other.TransferAsync("10");
        await Expect(other.Page.Locator("#transfer .note")).ToContainTextAsync("still open");
        visit.Proxy.Continue();

        await Expect(other.Sent).ToHaveTextAsync([$"Done: {Ten}"]);
        var third = await visit.InNewTabAsync();
        await third.TransferAsync("10");
        await Expect(third.Page.Locator("#transfer .note")).ToContainTextAsync("it was done");
        Assert.Equal("10.00", await visit.HeldByBobAsync());
        await third.Page.ClickAsync("#sent-clear");
        await Expect(other.Sent).ToHaveCountAsync(0);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_payment_to_an_earlier_book_at_the_same_address_does_not_count()
    {
        await using var visit = await Visit.StartAsync(shared);
        await visit.TransferAsync("20");
        await Expect(visit.Page.Locator("#sent .accepted")).ToHaveCountAsync(1);
        await visit.Page.EvaluateAsync("""
            id => {
              const done = JSON.parse(localStorage.getItem(Object.keys(localStorage)[0]));
              localStorage.setItem(`payment:${id}`, JSON.stringify({ ...done, id, body: { ...done.body, amount: "10.00" } }));
            }
            """, $"{Guid.NewGuid()}");

        await visit.Page.ReloadAsync();
        await Expect(visit.Sent).ToHaveTextAsync(["Done: transfer of 20.00 EUR from alice to bob."]);
        await visit.TransferAsync("10");

        await Expect(visit.Sent.First).ToHaveTextAsync($"Done: {Ten}");
        Assert.Equal("30.00", await visit.HeldByBobAsync());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task A_payment_to_a_stopped_process_happens_once_after_a_reload()
    {
        await using var visit = await Visit.StartAsync(shared);
        using var folder = new TemporaryFolder();
        await using (var earlier = await RunningBank.StartAsync(data: folder["data"]))
            await Visit.AddAccountsAsync(earlier);
        await using var process = BankProcess.Start(folder.Path, "--data", folder["data"], "--urls", "http://127.0.0.1:0");
        var address = await process.ReadyAsync();
        var page = visit.Page;
        await page.GotoAsync(address.ToString());
        await Expect(page.Locator("#live")).ToHaveTextAsync("live");

        Task reload = Task.CompletedTask;
        await process.FreezeDuringAsync(async () =>
        {
            await visit.TransferAsync("10");
            await visit.SkipUntilAsync("#sent .unanswered", Ten);
            reload = page.ReloadAsync();
        });
        await reload;
        await visit.TransferAsync("10");

        await Expect(visit.Sent).ToHaveTextAsync([$"Done: {Ten}"]);
        using var client = new ApiClient(address);
        var entries = (await client.GetAsync("/entries")).Body.GetProperty("entries").EnumerateArray();
        Assert.Single(entries, entry => entry.GetProperty("kind").GetString() == "transfer");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_payment_whose_answer_was_lost_stays_open_through_errors_retyping_and_other_payments()
    {
        await using var visit = await Visit.StartAsync(shared);
        visit.Proxy.Commands = Fault.LostAnswer;
        await visit.TransferAsync("10");
        await Expect(visit.Sent).ToHaveTextAsync([$"No answer: {Ten}"]);

        foreach (var status in (int[])[503, 500, 429, 400, 401, 200])
        {
            visit.Proxy.Commands = new Fault(Arrives: false, status);
            await visit.Page.GetByText("Try again now").ClickAsync();
            await Expect(visit.Page.Locator("#sent .unanswered"))
                .ToHaveTextAsync(new Regex(status == 200 ? @"\dIt may have been done" : $"error {status}"));
        }
        visit.Proxy.Commands = new Fault(Arrives: true, 502);
        await visit.TransferAsync("10.00");
        await visit.TransferAsync("5");
        await visit.SubmitAsync("deposit", "bob", "2", "EUR");
        await visit.SubmitAsync("withdraw", "alice", "1", "EUR");
        await visit.TransferAsync(" 010.0");
        await Expect(visit.Page.Locator("#sent .unanswered")).ToHaveCountAsync(4);
        visit.Proxy.Commands = null;

        await visit.Page.Clock.FastForwardAsync(3_000);
        await Expect(visit.Page.Locator("#sent .accepted")).ToHaveCountAsync(4);
        await Expect(visit.Balance("alice")).ToHaveTextAsync("984.50");
        Assert.Equal("17.00", await visit.HeldByBobAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_hang_is_shown_and_a_late_outcome_names_its_payment_and_leaves_other_forms_alone()
    {
        await using var visit = await Visit.StartAsync(shared);
        var page = visit.Page;
        await page.Clock.PauseAtAsync(DateTime.UtcNow.AddHours(1));
        visit.Proxy.Hang();

        await visit.TransferAsync("10");
        await Expect(visit.Sent).ToHaveTextAsync([$"Sending: {Ten}"]);
        await visit.SkipUntilAsync("#sent", $"No answer: {Ten}");
        await visit.SkipUntilAsync("#live", "no answer");
        await Expect(page.Locator("#lag")).ToHaveTextAsync("unknown");
        await page.Clock.ResumeAsync();
        await page.GetByText("Try again now").ClickAsync();
        await visit.FillAsync("transfer", "alice", "bob", "77", "EUR");
        visit.Proxy.Continue();

        await Expect(visit.Sent).ToHaveTextAsync([$"Done: {Ten}"]);
        await Expect(page.Locator("#live")).ToHaveTextAsync("live");
        await Expect(page.Locator("#transfer [name=amount]")).ToHaveValueAsync("77");
        Assert.Equal("10.00", await visit.HeldByBobAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task An_old_payment_is_looked_up_and_never_sent_again()
    {
        await using var visit = await Visit.StartAsync(shared);
        visit.Proxy.Commands = Fault.LostAnswer;
        await visit.TransferAsync("10");
        await Expect(visit.Page.Locator("#sent .unanswered")).ToHaveCountAsync(1);
        visit.Proxy.Commands = new Fault(Arrives: false, 503);
        await visit.TransferAsync("5");
        await Expect(visit.Page.Locator("#sent .unanswered")).ToHaveCountAsync(2);
        await visit.Page.CloseAsync();

        await visit.Page.Context.Clock.SetSystemTimeAsync(DateTime.UtcNow.AddDays(3));
        visit.Proxy.Commands = null;
        var later = await visit.InNewTabAsync();

        await Expect(later.Sent).ToHaveTextAsync(["Outcome unknown: transfer of 5.00 EUR from alice to bob.", $"Done: {Ten}"]);
        Assert.Equal("10.00", await visit.HeldByBobAsync());
        await later.Page.GetByText("I have checked").ClickAsync();
        await Expect(later.Sent).ToHaveCountAsync(1);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task A_bank_that_responds_with_errors_is_not_called_live()
    {
        await using var visit = await Visit.StartAsync(shared);

        visit.Proxy.Queries = new Fault(Arrives: false, 503);

        await Expect(visit.Page.Locator("#live")).ToHaveTextAsync("unavailable");
        await visit.SubmitAsync("statement", "bob");
        await Expect(visit.Page.Locator("#statement-status")).ToHaveTextAsync("The bank failed with error 503. Try again.");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task A_payment_that_cannot_be_stored_is_not_sent()
    {
        await using var visit = await Visit.StartAsync(shared);
        await visit.Page.AddInitScriptAsync("Object.defineProperty(window, 'localStorage', { get() { throw new Error('blocked'); } })");
        await visit.Page.ReloadAsync();
        await Expect(visit.Page.Locator("#live")).ToHaveTextAsync("live");

        await visit.TransferAsync("10");

        await Expect(visit.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("Nothing was sent");
        Assert.Equal(0, visit.Proxy.Posts);
    }
}
