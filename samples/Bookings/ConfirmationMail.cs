using Microsoft.EntityFrameworkCore;

namespace Bookings;

/// <summary>Sends a mail after each payment. The address comes from the application's table, so no event holds it.</summary>
[Reaction("confirmation_mail")]
public sealed class ConfirmationMail(IDbContextFactory<HotelDb> databases, IMailer mailer) : IReaction
{
    // A mail that keeps failing becomes a dead letter, which the dashboard can replay.
    public RetryPolicy Retry => new() { MaxAttempts = 10, Then = GiveUp.DeadLetter };

    public bool Concerns(ProjectedEvent projected) => projected.Body is Paid;

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        var paid = (Paid)context.Event;
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var customer = await db.Customers.SingleAsync(c => c.Id == paid.Customer, cancellationToken);
        await mailer.SendAsync(new(context.Id.Value, customer.Email, $"You have booked {context.Recorded.Stream.Key}."), cancellationToken);
    }
}

/// <summary>After a crash a mail may be sent again, with the same id.</summary>
public sealed record Mail(Guid Id, string To, string Text);

public interface IMailer
{
    Task SendAsync(Mail mail, CancellationToken cancellationToken);
}

/// <summary>Writes mails to the console, so that the sample needs no mail server.</summary>
public sealed partial class LogMailer(ILogger<LogMailer> logger) : IMailer
{
    public Task SendAsync(Mail mail, CancellationToken cancellationToken)
    {
        Log(mail.To, mail.Text);
        return Task.CompletedTask;
    }

    [LoggerMessage(LogLevel.Information, "Mail to {To}: {Text}")]
    private partial void Log(string to, string text);
}
