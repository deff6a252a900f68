namespace Daybook.Hosting;

/// <summary>Lets the start of the host fail for a mistake in what is set up after the host is built, such as its endpoints.</summary>
internal sealed class StartCheck
{
    /// <summary>Runs before any hosted service starts.</summary>
    public Func<Task>? Before { get; set; }

    /// <summary>Runs when all have started, including the web server.</summary>
    public Func<Task>? After { get; set; }
}
