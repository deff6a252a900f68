using System.Net.Http.Json;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing.Time;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using static System.Net.HttpStatusCode;

namespace Bookings.Tests;

[Integration, Portable]
public sealed class HotelTests : IDisposable
{
    private const string Anns = "north/customers/ann/bookings";
    private const string Payment = $"{Anns}/2130-05-01-room-1/payment";

    private static readonly RoomRequest s_room = new(1, new DateOnly(2130, 5, 1));

    private readonly TemporaryFolder _folder = new();
    private readonly ManualTime _time = new();

    [Fact]
    public async Task Customer_books_a_room_in_a_folder()
    {
        await using var app = new BookingsApp(_folder.Path, _time);
        await BookAsync(app);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Customer_books_a_room_on_PostgreSQL()
    {
        await using var server = await PostgresServer.StartAsync(new() { Fsync = true });
        await using var app = new BookingsApp(_folder.Path, TimeProvider.System, server.ConnectionString);
        await BookAsync(app);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Fact]
    public async Task Hold_expires_even_across_a_restart()
    {
        await using (var before = new BookingsApp(_folder.Path, _time))
        {
            await before.SignUpAsync("north", "ann");
            await before.PostAsync(Anns, s_room);
        }
        await using var app = new BookingsApp(_folder.Path, _time);
        await app.SignUpAsync("north", "bob");
        Assert.Equal(UnprocessableEntity, await app.PostAsync("north/customers/bob/bookings", s_room));

        _time.Advance(TimeSpan.FromMinutes(15));
        await app.SettleAsync();

        Assert.Empty(await app.ListAsync(Anns));
        Assert.Equal(UnprocessableEntity, await app.PostAsync(Payment));
        Assert.Equal(OK, await app.PostAsync("north/customers/bob/bookings", s_room));
    }

    [Fact]
    public async Task Hotels_have_their_own_customers_rooms_and_bookings()
    {
        await using var app = new BookingsApp(_folder.Path, _time);
        await BookAsync(app);

        Assert.Equal(NotFound, await app.PostAsync("south/customers/ann/bookings", s_room));
        Assert.Equal(Created, await app.SignUpAsync("south", "ann"));
        Assert.Equal(NotFound, await app.PostAsync("south/customers/ann/bookings", s_room with { Room = 2 }));
        Assert.Equal(OK, await app.PostAsync("south/customers/ann/bookings", s_room));
        Assert.Equal(60, Assert.Single(await app.ListAsync("south/customers/ann/bookings")).Price);
        Assert.Equal(new Wallet(200), await app.Client.GetFromJsonAsync<Wallet>("south/customers/ann/wallet"));
    }

    [Fact]
    public async Task Retried_hold_keeps_its_first_price()
    {
        await using var app = new BookingsApp(_folder.Path, _time);
        await app.SignUpAsync("north", "ann");
        await app.PostAsync(Anns, s_room, key: "hold-1");
        await using (var db = await app.Services.GetRequiredService<IDbContextFactory<HotelDb>>().CreateDbContextAsync())
            await db.Rooms.IgnoreQueryFilters().ExecuteUpdateAsync(rooms => rooms.SetProperty(room => room.Price, 99));

        Assert.Equal(OK, await app.PostAsync(Anns, s_room, key: "hold-1"));
        Assert.Equal(80, Assert.Single(await app.ListAsync(Anns)).Price);
    }

    public void Dispose() => _folder.Dispose();

    /// <summary>Only the mail is waited for. The wallet and the list are current when each reply arrives.</summary>
    private static async Task BookAsync(BookingsApp app)
    {
        Assert.Equal(BadRequest, await app.PostAsync("north/customers", new SignUp("ann", null)));
        Assert.Equal(Created, await app.SignUpAsync("north", "ann"));
        Assert.Equal(Created, await app.SignUpAsync("north", "ann"));
        Assert.Equal(Conflict, await app.PostAsync("north/customers", new SignUp("ann", "another@example.com")));
        Assert.Equal(UnprocessableEntity, await app.PostAsync(Anns, s_room with { Night = new(2020, 1, 1) }));
        Assert.Equal("Healthy", await app.Client.GetStringAsync(new Uri("/health/live", UriKind.Relative)));

        Assert.Equal(OK, await app.PostAsync(Anns, s_room));
        Assert.False(Assert.Single(await app.ListAsync(Anns)).IsPaid);

        Assert.Equal(OK, await app.PostAsync(Payment));
        Assert.True(Assert.Single(await app.ListAsync(Anns)).IsPaid);
        Assert.Equal(new Wallet(120), await app.Client.GetFromJsonAsync<Wallet>("north/customers/ann/wallet"));

        await app.SettleAsync();
        Assert.Equal("ann@north.example", Assert.Single(app.Mails).To);
    }
}
