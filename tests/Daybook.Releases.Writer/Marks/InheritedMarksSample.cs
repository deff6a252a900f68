using Daybook.Releases.Samples;

namespace Daybook.Releases.Marks;

/// <summary>
/// Attributes on the parameters of abstract records, and a computed property of personal data. 0.3.0 ignores these attributes, so its book
/// has addresses and names in plain text, and two subscribers with one handle.
/// </summary>
internal sealed class InheritedMarksSample(string folder) : Sample(folder)
{
    public override IEnumerable<Step> Steps =>
        [Step.Of(1, new Subscribe("s1", "ada", "s1@example.com")), Step.Of(2, new Subscribe("s2", "ada", "s2@example.com"))];

    public override Step Next => Step.Of(9000, new Subscribe("s3", "bob", "s3@example.com"));

    protected override DaybookBuilder Builder() => base.Builder().AddHandlers(typeof(SubscriberHandlers));

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in (string[])["s1", "s2", "s3"])
            yield return await book.StateAsync<Subscriber>(key);
    }
}
