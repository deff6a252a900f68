using Daybook.Projections;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Twenty ordered projections that count events, and show each to an <see cref="Observer"/>.</summary>
internal static class TwentyBuilds
{
    public static DaybookBuilder AddTwentyBuilds(this DaybookBuilder book) => book
        .AddProjection<P1, Count<P1>>().AddProjection<P2, Count<P2>>().AddProjection<P3, Count<P3>>()
        .AddProjection<P4, Count<P4>>().AddProjection<P5, Count<P5>>().AddProjection<P6, Count<P6>>()
        .AddProjection<P7, Count<P7>>().AddProjection<P8, Count<P8>>().AddProjection<P9, Count<P9>>()
        .AddProjection<P10, Count<P10>>().AddProjection<P11, Count<P11>>().AddProjection<P12, Count<P12>>()
        .AddProjection<P13, Count<P13>>().AddProjection<P14, Count<P14>>().AddProjection<P15, Count<P15>>()
        .AddProjection<P16, Count<P16>>().AddProjection<P17, Count<P17>>().AddProjection<P18, Count<P18>>()
        .AddProjection<P19, Count<P19>>().AddProjection<P20, Count<P20>>();

    public sealed record Count<T>(int Value);

    /// <summary>It is also the container of the projections.</summary>
    public sealed record Observer(Action<ProjectedEvent> Apply) : IServiceProvider
    {
        public object? GetService(Type serviceType) => serviceType == typeof(Observer) ? this : null;
    }

    private abstract class Counting<T>(Observer observer) : IDocumentProjection<Count<T>>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Count<T>? Apply(string key, Count<T>? document, ProjectedEvent projected)
        {
            observer.Apply(projected);
            return new((document?.Value ?? 0) + 1);
        }
    }

    [Projection("p1")] private sealed class P1(Observer observer) : Counting<P1>(observer);
    [Projection("p2")] private sealed class P2(Observer observer) : Counting<P2>(observer);
    [Projection("p3")] private sealed class P3(Observer observer) : Counting<P3>(observer);
    [Projection("p4")] private sealed class P4(Observer observer) : Counting<P4>(observer);
    [Projection("p5")] private sealed class P5(Observer observer) : Counting<P5>(observer);
    [Projection("p6")] private sealed class P6(Observer observer) : Counting<P6>(observer);
    [Projection("p7")] private sealed class P7(Observer observer) : Counting<P7>(observer);
    [Projection("p8")] private sealed class P8(Observer observer) : Counting<P8>(observer);
    [Projection("p9")] private sealed class P9(Observer observer) : Counting<P9>(observer);
    [Projection("p10")] private sealed class P10(Observer observer) : Counting<P10>(observer);
    [Projection("p11")] private sealed class P11(Observer observer) : Counting<P11>(observer);
    [Projection("p12")] private sealed class P12(Observer observer) : Counting<P12>(observer);
    [Projection("p13")] private sealed class P13(Observer observer) : Counting<P13>(observer);
    [Projection("p14")] private sealed class P14(Observer observer) : Counting<P14>(observer);
    [Projection("p15")] private sealed class P15(Observer observer) : Counting<P15>(observer);
    [Projection("p16")] private sealed class P16(Observer observer) : Counting<P16>(observer);
    [Projection("p17")] private sealed class P17(Observer observer) : Counting<P17>(observer);
    [Projection("p18")] private sealed class P18(Observer observer) : Counting<P18>(observer);
    [Projection("p19")] private sealed class P19(Observer observer) : Counting<P19>(observer);
    [Projection("p20")] private sealed class P20(Observer observer) : Counting<P20>(observer);
}
