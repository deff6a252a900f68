namespace Daybook.Releases.Marks;

public abstract record ContactEvent([PersonalData] string? Email);

[EventType("subscribed.v1")]
public sealed record Subscribed(string? Email, string Handle, [PersonalData] string? First, [PersonalData] string? Last)
    : ContactEvent(Email)
{
    public string FullName => $"{First} {Last}";
}

public abstract record Handled([Unique("handle-taken")] string Handle);

public sealed record Subscriber(string Handle, string? Email, string Name) : Handled(Handle)
{
    public static Subscriber Create(Subscribed e) => new(e.Handle, e.Email, e.FullName);
}

public sealed record Subscribe(string Subscriber, string Handle, [PersonalData] string Email);

public static class SubscriberHandlers
{
    public static Decision Handle(Subscribe command, Subscriber? subscriber) =>
        Decision.Emit(new Subscribed(command.Email, command.Handle, "Ada", "Lovelace"));
}
