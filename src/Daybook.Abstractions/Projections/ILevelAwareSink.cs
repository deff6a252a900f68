namespace Daybook.Projections;

/// <summary>A sink that writes formats which earlier releases cannot read, and so must know the book's level.</summary>
internal interface ILevelAwareSink
{
    /// <summary>Called before anything is written. A sink without a book writes its newest formats.</summary>
    /// <param name="level">Returns the current level, which never falls.</param>
    void Follow(Func<Version> level);
}
