using Daybook.Projections;

namespace Daybook.Core.Tests.Notices;

[EventType("notice.paid", ChangesState = false)]
public sealed record Paid(string Note);

/// <summary>The ways in which code can handle the engine's notices, or not know of redactions. Each has <c>Selects</c>, and may have
/// <c>Handles</c>. What is set from outside cannot be seen in their code.</summary>
public static class Ways
{
    public const string Redacted = "daybook.event-redacted.v1";

    public static Func<ProjectedEvent, bool> Rule { get; set; } = null!;

    /// <summary>Throws at an event that it does not know, such as a redaction.</summary>
    public static Func<ProjectedEvent, bool> StrictRule { get; set; } = null!;

    public static HashSet<string> Names { get; set; } = null!;

    public static System.Reflection.MethodInfo Method { get; set; } = null!;

    public static IRule Service { get; set; } = null!;

    public interface IRule
    {
        bool Selects(object body);
    }

    public static bool IsHandled(object body) => body is Paid or EventRedacted or DataSubjectForgotten or TenantDeleted;

    public static class Mention
    {
        public static bool Selects(ProjectedEvent e) => IsHandled(e.Body);
    }

    public static class MentionInHandler
    {
        public static bool Selects(ProjectedEvent _) => true;

        public static bool Handles(ProjectedEvent e) => IsHandled(e.Body);
    }

    public static class StoredName
    {
        public static bool Selects(ProjectedEvent e) =>
            e.Recorded.Type is "notice.paid" or Redacted or "daybook.data-subject-forgotten.v1" or "daybook.tenant-deleted.v1";
    }

    public static class ByDelegate
    {
        public static bool Selects(ProjectedEvent e) => Rule(e);
    }

    public static class DelegateInHandler
    {
        public static bool Selects(ProjectedEvent _) => true;

        public static bool Handles(ProjectedEvent e) => Rule(e);
    }

    public static class ByService
    {
        public static bool Selects(ProjectedEvent e) => Service.Selects(e.Body);
    }

    public static class ByConfiguration
    {
        public static bool Selects(ProjectedEvent e) => Names.Contains(e.Recorded.Type);
    }

    public static class ByReflection
    {
        public static bool Selects(ProjectedEvent e) => Method.Invoke(null, [e.Body]) is true;
    }

    public static class FarAway
    {
        public static bool Selects(ProjectedEvent e) => A(e.Body);

        private static bool A(object e) => B(e);

        private static bool B(object e) => C(e);

        private static bool C(object e) => D(e);

        private static bool D(object e) => E(e);

        private static bool E(object e) => F(e);

        private static bool F(object e) => G(e);

        private static bool G(object e) => H(e);

        private static bool H(object e) => IsHandled(e);
    }

    public static class ThrowsInSelector
    {
        public static bool Selects(ProjectedEvent e) => StrictRule(e);
    }

    public static class ThrowsInHandler
    {
        public static bool Selects(ProjectedEvent _) => true;

        public static bool Handles(ProjectedEvent e) => StrictRule(e);
    }

    public static class TakesEverything
    {
        public static bool Selects(ProjectedEvent _) => true;
    }
}
