using System.Net.Mail;
using Microsoft.EntityFrameworkCore;

namespace Bookings;

public sealed record SignUp(string? Id, string? Email);

public sealed record RoomRequest(int Room, DateOnly Night);

public static class HotelEndpoints
{
    private const decimal WelcomeCredit = 200;

    public static void MapHotel(this RouteGroupBuilder hotel)
    {
        hotel.MapGet("/rooms", (HotelDb db, CancellationToken token) => db.Rooms.OrderBy(room => room.Number).ToListAsync(token));
        hotel.MapPost("/customers", SignUpAsync);
        hotel.MapGet("/customers/{customer}/wallet", async (string customer, IDaybook book, CancellationToken token) =>
            new AggregateResult<Wallet>(await book.ReadAsync<Wallet>(customer, cancellationToken: token)));
        hotel.MapGet("/customers/{customer}/bookings", ListAsync);
        hotel.MapCommand<RoomRequest, HotelDb, Hold>("/customers/{customer}/bookings", HoldAsync);
        hotel.MapCommand("/customers/{customer}/bookings/{booking}/payment",
            (id, request) => new Pay(request.Route("booking"), request.Route("customer")));
    }

    /// <summary>The row and the command are saved in one transaction, so there is never one without the other. Repeating a
    /// sign-up gives the same response.</summary>
    private static async Task<IResult> SignUpAsync(string hotel, SignUp body, HotelDb db, CancellationToken token)
    {
        if (body.Id is not { Length: > 0 and <= 40 } id || !id.All(char.IsAsciiLetterOrDigit) || !MailAddress.TryCreate(body.Email, out _))
            return Results.Problem("Send an 'id' of up to 40 letters and digits, and an 'email' address.", statusCode: 400);

        var (command, commandId) = (new OpenWallet(id, WelcomeCredit), CommandId.From("open-wallet", id));
        db.Customers.Add(new Customer(hotel, id, body.Email));
        var opening = db.Enqueue(command, commandId);
        try
        {
            await db.SaveChangesAsync(token);
        }
        catch (DbUpdateException)
        {
            db.ChangeTracker.Clear();
            if (await db.Customers.SingleOrDefaultAsync(c => c.Id == id, token) is not { } existing)
                throw;
            if (existing.Email != body.Email)
                return Results.Problem($"The id '{id}' is taken.", statusCode: 409);
            opening = db.Enqueue(command, commandId); // a retry: the id makes the book return the first outcome
            await db.SaveChangesAsync(token);
        }
        var outcome = await opening.OutcomeAsync(token); // optional: the wallet is opened even if this process dies now
        return outcome is Outcome.Accepted ? Results.Created($"/hotels/{hotel}/customers/{id}/wallet", null) : new OutcomeResult(outcome);
    }

    /// <summary>The price comes from the application's table, and never from the client.</summary>
    private static async Task<Hold> HoldAsync(RoomRequest body, CommandId _, HttpCommandContext http, HotelDb db, CancellationToken token)
    {
        var customer = http.Route("customer");
        if (!await db.Customers.AnyAsync(c => c.Id == customer, token))
            throw HttpProblemException.NotFound($"There is no customer '{customer}'.");
        var room = await db.Rooms.SingleOrDefaultAsync(r => r.Number == body.Room, token)
            ?? throw HttpProblemException.NotFound($"There is no room {body.Room}.");
        return new Hold(Booking.KeyOf(room.Number, body.Night), customer, room.Price, body.Night);
    }

    private static async Task<object> ListAsync(string customer, string? cursor, IReadModel<BookingRow> bookings, CancellationToken token)
    {
        var page = await bookings.Query().Where(row => row.Customer == customer).OrderBy(row => row.Booking).PageAsync(50, cursor, token);
        return new { Items = page.Items.Select(item => item.Value), page.Next };
    }
}
