#define DEBUG // keeps the assertions below in a Release build
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Projections.Queries;
using Daybook.Servers;

namespace Daybook.Core.Tests.Instrumented;

/// <summary>What is inferred from IL ignores assertions, can be declared, and does not fail a start.</summary>
public sealed class InferenceTests
{
    private static int s_rate = 2;

    [Theory]
    [InlineData(nameof(Line.Asserted), true)]
    [InlineData(nameof(Line.Woven), true)]
    [InlineData(nameof(Line.Declared), true)]
    [InlineData(nameof(Line.FromDeclared), true)]
    [InlineData(nameof(Line.Taxed), false)]
    public void Getter_is_stable_if_that_is_proved_or_declared(string name, bool isStable) =>
        Assert.Equal(isStable, StableGetter.Is(typeof(Line).GetProperty(name)!));

    [Fact]
    public void Getter_with_an_assertion_is_plain() =>
        Assert.NotNull(PlainGetter.FieldOf(typeof(Line).GetProperty(nameof(Line.Asserted))!));

    [Theory]
    [InlineData(typeof(Checked))]
    [InlineData(typeof(Counted))]
    public void Property_that_the_constructor_computes_is_not_lost(Type type) =>
        Assert.Empty(RoundTrip.Of(type, JsonSerializerOptions.Web, isExact: true).Losses);

    [Fact]
    public async Task Index_leaves_out_what_is_not_proved_with_one_warning()
    {
        using var log = new LogLines();

        await using var book = await new DaybookBuilder().UseMemory().AddProjection<Lines, Line>().OpenAsync(logging: log);

        Assert.Single(log.Lines, line => line.Contains("does not index 'line => line.Taxed'", StringComparison.Ordinal));
#pragma warning disable DAYBOOK900
        Assert.Equal("[declared] Number", Assert.Single(QueryIndex.Of(new Lines(), JsonSerializerOptions.Web)).ToString());
#pragma warning restore DAYBOOK900
    }

    private sealed record Line(int Price)
    {
        public int Asserted
        {
            get
            {
                Debug.Assert(s_rate > 0 && (field >= 0 || DateTime.UtcNow.Year > 2000), "negative");
                return field;
            }
            init;
        }

        /// <summary>An automatic property, as an unknown tool has left it.</summary>
        public int Woven
        {
            [CompilerGenerated]
            get
            {
                Interlocked.Exchange(ref s_rate, 2);
                return field;
            }
            init;
        }

        public int Taxed
        {
            get
            {
                var taxed = Price > 0 ? Price * s_rate : 0;
                Debug.Assert(taxed >= 0, "negative");
                return taxed;
            }
        }

        [DerivedValue]
        public int Declared => Price * s_rate;

        public int FromDeclared => Declared + 1;
    }

    private sealed class Checked
    {
        public Checked(string text)
        {
            Debug.Assert(text.All(letter => letter > s_rate), $"'{text}' has control characters");
            (Text, Length) = (text, text.Length);
        }

        public string Text { get; }

        public int Length { get; }
    }

    private sealed record Counted(string Text)
    {
        [DerivedValue]
        public int Digits { get; } = Text.Count(char.IsDigit);
    }

    [Projection("lines")]
    private sealed class Lines : IDocumentProjection<Line>, IIndexedProjection<Line>
    {
        public void DeclareIndexes(DocumentIndexes<Line> indexes)
        {
            indexes.By(line => line.Taxed);
            indexes.By(line => line.Declared).ThenBy(line => line.Taxed);
        }

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Line? Apply(string key, Line? document, ProjectedEvent projected) => document;
    }
}
