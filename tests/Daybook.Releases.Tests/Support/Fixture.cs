using System.IO.Compression;

namespace Daybook.Releases.Tests.Support;

/// <summary>A sample from <c>tests/Releases</c>, unpacked into a temporary folder.</summary>
internal sealed class Fixture : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    static Fixture() => SampleZone.Enter();

    public Fixture(string release, string name, string? postgres = null)
    {
        Skip.If(name == "keys" && !SampleZone.IsEntered, $"Its keys are local times of {SampleZone.Id}, and TZ cannot select that here.");
        ZipFile.ExtractToDirectory(ArchiveOf(release, name), _folder["sample"]);
        Sample = SampleCatalog.Create(name, _folder["sample"], postgres);
    }

    /// <summary>The names of all recorded releases.</summary>
    public static IEnumerable<string> Releases =>
        Directory.GetDirectories(Checkout.PathOf("tests", "Releases")).Select(folder => Path.GetFileName(folder))
            .Where(name => char.IsAsciiDigit(name[0])).Order(StringComparer.Ordinal);

    public Sample Sample { get; }

    /// <summary>A path outside the sample; nothing is created.</summary>
    public string this[string name] => _folder[name];

    public static string ArchiveOf(string release, string name) => Checkout.PathOf("tests", "Releases", release, "books", $"{name}.zip");

    /// <summary>Each of the samples, for each release that has it.</summary>
    public static TheoryData<string, string> Of(params IEnumerable<string> names)
    {
        var found = new TheoryData<string, string>();
        foreach (var release in Releases)
        {
            foreach (var name in names.Where(name => File.Exists(ArchiveOf(release, name))))
                found.Add(release, name);
        }
        return found;
    }

    public void Dispose() => _folder.Dispose();
}
